/**
 * This package opens a data directory. It bootstraps or joins a cluster, repairs the log, and imports etcd's database.
 */
@NullMarked
package dev.quoin.server.bootstrap;

import org.jspecify.annotations.NullMarked;
