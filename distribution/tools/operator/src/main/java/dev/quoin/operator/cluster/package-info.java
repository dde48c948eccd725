/** The EtcdCluster reconciler: observes a cluster, executes the planned step, and reports status. */
@NullMarked
package dev.quoin.operator.cluster;

import org.jspecify.annotations.NullMarked;
