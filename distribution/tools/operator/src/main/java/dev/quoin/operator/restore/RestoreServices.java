package dev.quoin.operator.restore;

import dev.quoin.operator.cluster.ClusterDefaults;
import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.runtime.Events;
import dev.quoin.operator.runtime.Metrics;
import dev.quoin.operator.runtime.OperatorPod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.time.InstantSource;

/** What all passes over restores share. */
record RestoreServices(
        KubernetesClient kubernetes,
        Events events,
        Metrics.Family results,
        BackupFetch backups,
        BackupServer server,
        OperatorPod operator,
        InstantSource clock) {

    /** Returns the cluster's spec with its defaults. */
    ClusterSpec specOf(EtcdCluster cluster) throws IOException {
        try {
            return new ClusterDefaults(kubernetes, operator).specOf(cluster);
        } catch (InvalidSpecException e) {
            throw new IOException(
                    "EtcdCluster " + cluster.getMetadata().getName() + " is invalid: " + e.getMessage(), e);
        }
    }
}
