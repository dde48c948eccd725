/**
 * Clusters of processes on loopback, of etcd, of Quoin or of both, whose peer links can be held, cut and slowed.
 *
 * <p>Under load and faults, histories must be linearizable, watchers must miss nothing, and hashes must be equal.
 */
@NullMarked
package dev.quoin.compat.cluster;

import org.jspecify.annotations.NullMarked;
