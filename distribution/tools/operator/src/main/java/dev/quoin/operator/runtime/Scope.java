package dev.quoin.operator.runtime;

import dev.quoin.operator.model.EtcdCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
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

    /** All resources of a type that this operator can see, whether it manages them or not. */
    public <R extends HasMetadata> List<R> list(KubernetesClient kubernetes, Class<R> type) {
        var all = kubernetes.resources(type);
        return (clusterWide ? all.inAnyNamespace() : all.inNamespace(namespace))
                .list()
                .getItems();
    }
}
