package dev.quoin.operator.cluster;

import com.google.common.collect.ImmutableMap;
import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.Defaults;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.runtime.OperatorPod;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the {@link Defaults} of a cluster, or chooses them for a new one. Each member's claim and pod records them, so they last as long
 * as the data. The EtcdCluster has a copy for when all members are lost. Until the first member starts, they follow the spec.
 */
public record ClusterDefaults(KubernetesClient kubernetes, OperatorPod operator) {
    private static final String STORAGE = "13Gi";
    private static final String COMPACTION = "1h";

    /** A pod without requests gets almost no CPU on a busy node, and is evicted first. */
    private static final Map<String, Quantity> REQUESTS =
            ImmutableMap.of("cpu", new Quantity("200m"), "memory", new Quantity("256Mi"));

    /** Quoin 2 under the name that its releases have. Any other image may be etcd. */
    private static final Pattern QUOIN = Pattern.compile("(.*/)?quoin:v?2\\..*");

    /** Returns the cluster's spec with its defaults. It changes nothing. */
    public ClusterSpec specOf(EtcdCluster cluster) throws InvalidSpecException {
        List<HasMetadata> members = new ClusterObjects(kubernetes, cluster).members();
        Defaults defaults = of(cluster, members);
        // A manifest that no longer names its claims must not move the data to an emptyDir.
        if (defaults.storage() == null && members.stream().anyMatch(PersistentVolumeClaim.class::isInstance)) {
            defaults = defaults.withStorage(STORAGE);
        }
        return ClusterSpec.parse(cluster.getSpec(), defaults);
    }

    private Defaults of(EtcdCluster cluster, List<HasMetadata> members) throws InvalidSpecException {
        // The members of an earlier operator record nothing.
        if (members.stream().anyMatch(member -> recorded(member).isEmpty() || !mayBeUnused(member))) {
            return Defaults.parse(members.stream()
                    .map(ClusterDefaults::recorded)
                    .filter(text -> !text.isEmpty())
                    .findFirst()
                    .orElse(Defaults.COREOS.annotation()));
        }
        if (!recorded(cluster).isEmpty()) {
            return Defaults.parse(recorded(cluster));
        }
        return StatusDraft.wasBootstrapped(cluster.getStatus()) ? Defaults.COREOS : choose(cluster);
    }

    /** Whether the cluster lacks its copy. One that has coreos's defaults needs none. */
    public static boolean isMissingIn(EtcdCluster cluster, Defaults defaults) {
        return !defaults.equals(Defaults.COREOS) && !defaults.annotation().equals(recorded(cluster));
    }

    private static String recorded(HasMetadata object) {
        return Labels.annotation(object, Defaults.ANNOTATION);
    }

    /** The first member's claim before the cluster has had a quorum, and its pod while that is Pending. */
    private static boolean mayBeUnused(HasMetadata member) {
        return member instanceof Pod pod
                ? Labels.annotation(pod, Labels.CLUSTER_STATE).equals("new")
                        && PodStates.phase(pod).equals("Pending")
                : Labels.annotation(member, Labels.FOUNDING).equals("true");
    }

    private Defaults choose(EtcdCluster cluster) throws InvalidSpecException {
        ClusterSpec given = ClusterSpec.parse(cluster.getSpec(), Defaults.COREOS);
        boolean named = ClusterSpec.namesImage(cluster.getSpec());
        String own = operator.memberImage();
        String image = named ? given.image() : own;
        boolean quoin = image.equals(own) || QUOIN.matcher(image).matches();
        List<LocalObjectReference> pullSecrets =
                named ? List.of() : operator.pullSecrets(cluster.getMetadata().getNamespace());
        // A manifest that names its image must also start where there is no storage class, as it does under coreos's
        // operator.
        boolean claims = !named || given.pod().persistentVolumeClaimSpec() != null || hasDefaultClass(cluster);
        return new Defaults(
                quoin ? image : null,
                pullSecrets.isEmpty() ? null : pullSecrets,
                claims ? STORAGE : null,
                quoin ? COMPACTION : null,
                quoin ? REQUESTS : null,
                true,
                quoin && !given.tls().peer() && !setsPeerTls(given),
                true);
    }

    private static boolean setsPeerTls(ClusterSpec spec) {
        return Stream.of("CA_", "CERT_", "KEY_", "TRUSTED_", "CLIENT_", "AUTO_TLS")
                .anyMatch(name -> spec.pod().hasVariable("ETCD_PEER_" + name));
    }

    /** The API server fills in the default class, so a dry run needs no right to read storage classes. */
    private boolean hasDefaultClass(EtcdCluster cluster) {
        PersistentVolumeClaim claim = new PersistentVolumeClaimBuilder()
                .withMetadata(Labels.metadata(cluster, cluster.getMetadata().getName() + "-dry-run")
                        .build())
                .withSpec(Defaults.claim(STORAGE))
                .build();
        try {
            String name = kubernetes.resource(claim).dryRun().create().getSpec().getStorageClassName();
            return !Objects.requireNonNullElse(name, "").isEmpty();
        } catch (KubernetesClientException e) {
            // A quota or a policy allows no such claim.
            if (e.getCode() == HttpURLConnection.HTTP_FORBIDDEN) {
                return false;
            }
            throw e;
        }
    }
}
