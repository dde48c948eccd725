/** The membership changes with which a member joins a running cluster of Quoin or etcd. */
@NullMarked
package dev.quoin.discovery.join;

import org.jspecify.annotations.NullMarked;
