/** Opens a data directory: bootstraps or joins a cluster, repairs the log, imports etcd's database. */
@NullMarked
package dev.quoin.server.bootstrap;

import org.jspecify.annotations.NullMarked;
