package dev.quoin.operator.runtime;

import dev.quoin.operator.model.EtcdCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Map;

/**
 * Which resources this operator manages.
 *
 * @param namespace the operator's own
 * @param podName the operator's own
 */
public record Scope(String namespace, String podName, boolean clusterWide) {
    public static final String ANNOTATION = EtcdCluster.GROUP + "/scope";
    public static final String CLUSTER_WIDE = "clusterwide";

    /** A cluster-wide operator manages only annotated clusters, and a namespaced operator only the others. */
    public boolean manages(HasMetadata resource) {
        Map<String, String> annotations = resource.getMetadata().getAnnotations();
        boolean annotated = annotations != null && CLUSTER_WIDE.equals(annotations.get(ANNOTATION));
        return annotated == clusterWide;
    }
}
