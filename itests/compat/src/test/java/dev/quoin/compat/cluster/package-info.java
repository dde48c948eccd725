/** Clusters of processes on loopback, of etcd, of Quoin or of both, whose peer links can be held, cut and slowed. */
@NullMarked
package dev.quoin.compat.cluster;

import org.jspecify.annotations.NullMarked;
