package dev.quoin.operator.restore;

import dev.quoin.operator.cluster.ClusterObjects;
import dev.quoin.operator.cluster.Labels;
import dev.quoin.operator.model.EtcdCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What a cluster remembers of its restores. Every member's claim and pod has a copy in its annotations, so the history lasts as
 * long as the data, whatever happens to the manifest. The EtcdCluster has one too, for when all members are lost.
 *
 * @param revision the highest at which a restore has started the cluster, or 0
 */
record RestoreHistory(RestoreIds ids, long revision) {
    static final String IDS = EtcdCluster.GROUP + "/restore-ids";
    static final String REVISION = EtcdCluster.GROUP + "/restored-revision";

    /** Merges all copies. */
    static RestoreHistory of(EtcdCluster cluster, List<HasMetadata> members) {
        List<HasMetadata> copies =
                Stream.concat(members.stream(), Stream.of(cluster)).toList();
        return new RestoreHistory(
                RestoreIds.merge(copies.stream()
                        .map(copy -> Labels.annotation(copy, IDS))
                        .distinct()
                        .map(RestoreIds::parse)
                        .toList()),
                copies.stream()
                        .map(copy -> Labels.annotation(copy, REVISION))
                        .filter(revision -> revision.matches("\\d{1,18}"))
                        .mapToLong(Long::parseLong)
                        .max()
                        .orElse(0));
    }

    Map<String, String> annotations() {
        Map<String, String> annotations = new HashMap<>();
        if (!ids.entries().isEmpty()) {
            annotations.put(IDS, ids.annotation());
        }
        if (revision > 0) {
            annotations.put(REVISION, Long.toString(revision));
        }
        return annotations;
    }

    /** Writes the copies that differ. The cluster's is refused if a restore has changed it since it was read. */
    void copyTo(KubernetesClient kubernetes, EtcdCluster cluster, List<HasMetadata> members) {
        ClusterObjects objects = new ClusterObjects(kubernetes, cluster);
        members.stream()
                .filter(member -> !member.isMarkedForDeletion() && differsIn(member))
                .forEach(member -> objects.annotate(member, annotations()));
        if (differsIn(cluster)) {
            objects.annotateUnchanged(cluster, annotations());
        }
    }

    private boolean differsIn(HasMetadata copy) {
        return annotations().entrySet().stream()
                .anyMatch(it -> !it.getValue().equals(Labels.annotation(copy, it.getKey())));
    }
}
