package dev.quoin.operator.cluster;

import dev.quoin.operator.model.EtcdCluster;

/** Looks after a cluster while it has the restore annotation. It is called in the cluster's own pass. */
public interface Restores {
    /** Rolls an unfinished restore back if the annotation asks for that. Returns what the cluster waits for. */
    String attend(EtcdCluster cluster);
}
