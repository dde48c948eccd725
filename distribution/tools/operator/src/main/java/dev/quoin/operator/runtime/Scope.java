package dev.quoin.operator.runtime;

import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.model.PodPolicy;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which resources this operator manages.
 *
 * @param namespace the operator's own
 * @param podName the operator's own
 */
public record Scope(String namespace, String podName, boolean clusterWide) {
    public static final String ANNOTATION = EtcdCluster.GROUP + "/scope";
    public static final String CLUSTER_WIDE = "clusterwide";

    /** The Lease in the operator's namespace that its active replica holds. */
    public static final String LEASE = "etcd-operator";

    /** What tells this operator from all others, whichever of its pods is active: the UID of its Lease. */
    public Optional<String> identity(KubernetesClient kubernetes) {
        return Optional.ofNullable(kubernetes
                        .leases()
                        .inNamespace(namespace)
                        .withName(LEASE)
                        .get())
                .map(lease -> lease.getMetadata().getUid());
    }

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

    /** Refuses members that would get a token of the operator's own service account, and with it the operator's rights. */
    public void refuseOwnAccount(KubernetesClient kubernetes, EtcdCluster cluster, PodPolicy policy)
            throws InvalidSpecException {
        boolean named =
                !Objects.requireNonNullElse(policy.serviceAccountName(), "").isEmpty();
        boolean token = named
                || Stream.ofNullable(policy.volumes()).flatMap(List::stream).anyMatch(Scope::usesAccount);
        if (!token || !namespace.equals(cluster.getMetadata().getNamespace())) {
            return;
        }
        Pod own = kubernetes.pods().inNamespace(namespace).withName(podName).get();
        String account = orDefault(policy.serviceAccountName());
        if (own != null && account.equals(orDefault(own.getSpec().getServiceAccountName()))) {
            throw new InvalidSpecException(
                    "spec.pod.serviceAccountName",
                    account + " is the operator's own service account; create another one for the members");
        }
    }

    /** A CSI driver may fetch secrets as the pod's service account. */
    private static boolean usesAccount(Volume volume) {
        return volume.getCsi() != null
                || (volume.getProjected() != null
                        && Stream.ofNullable(volume.getProjected().getSources())
                                .flatMap(List::stream)
                                .anyMatch(source -> source != null && source.getServiceAccountToken() != null));
    }

    private static String orDefault(@Nullable String account) {
        return account == null || account.isEmpty() ? "default" : account;
    }
}
