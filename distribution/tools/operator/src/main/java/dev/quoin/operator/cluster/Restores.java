package dev.quoin.operator.cluster;

import dev.quoin.operator.model.EtcdCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;

/** What restores need done in a cluster's own pass. */
public interface Restores {
    /**
     * Looks after a cluster while it has the restore annotation, and rolls an unfinished restore back if the annotation asks for
     * that. Returns what the cluster waits for.
     */
    String attend(EtcdCluster cluster);

    /** Copies the history of the cluster's restores to those of its pods and claims that lack it, and back to the cluster. */
    void copyHistory(EtcdCluster cluster, List<HasMetadata> members);
}
