package dev.quoin.operator.cluster;

import com.google.common.collect.ImmutableMap;
import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.Defaults;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.runtime.OperatorPod;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LocalObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;

/**
 * Finds the {@link Defaults} of a cluster, or chooses them for a new one. Each member's claim and pod records them, so they last as long
 * as the data. The EtcdCluster has a copy for when all members are lost. Until the first member starts, they follow the spec.
 */
public record ClusterDefaults(KubernetesClient kubernetes, OperatorPod operator) {
    private static final String STORAGE = "13Gi";

    /** In hours. etcd 3.2 takes no unit. */
    private static final String COMPACTION = "1";

    /** A pod without requests gets almost no CPU on a busy node, and is evicted first. */
    private static final Map<String, Quantity> REQUESTS =
            ImmutableMap.of("cpu", new Quantity("200m"), "memory", new Quantity("256Mi"));

    private static final String CA_KEY_VARIABLE = "ETCD_PEER_CA_KEY_FILE";

    /** The settings that protect only {@code https} peer URLs, which a variable cannot ask for. */
    private static final Pattern PEER_TLS_VARIABLE =
            Pattern.compile("ETCD_PEER_(AUTO_TLS|CLIENT_CERT_AUTH|(TRUSTED_)?CA_FILE|(CLIENT_)?(CERT|KEY)_FILE)");

    /** Returns the cluster's spec with its defaults. It changes nothing. */
    public ClusterSpec specOf(EtcdCluster cluster) throws InvalidSpecException {
        List<HasMetadata> members = new ClusterObjects(kubernetes, cluster).members();
        Defaults defaults = of(cluster, members);
        // A manifest that no longer names its claims must not move the data to an emptyDir.
        if (defaults.storage() == null && hasClaim(members)) {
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
        return StatusDraft.wasBootstrapped(cluster.getStatus()) ? Defaults.COREOS : choose(cluster, members);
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

    private static boolean hasClaim(List<HasMetadata> members) {
        return members.stream().anyMatch(PersistentVolumeClaim.class::isInstance);
    }

    /** An image that the spec names may be Quoin's, a custom distribution or etcd's, so it gets only what works with all. */
    private Defaults choose(EtcdCluster cluster, List<HasMetadata> members) throws InvalidSpecException {
        ClusterSpec given = ClusterSpec.parse(cluster.getSpec(), Defaults.COREOS);
        boolean named = ClusterSpec.namesImage(cluster.getSpec());
        boolean open = leavesPeerPortOpen(given);
        List<LocalObjectReference> pullSecrets =
                named ? List.of() : operator.pullSecrets(cluster.getMetadata().getNamespace());
        // A manifest that names its image must also start where there is no storage class, as it does under coreos's
        // operator.
        boolean claims = !named
                || given.pod().persistentVolumeClaimSpec() != null
                || hasClaim(members)
                || hasDefaultClass(cluster);
        return new Defaults(
                named ? given.image() : operator.memberImage(),
                pullSecrets.isEmpty() ? null : pullSecrets,
                claims ? STORAGE : null,
                COMPACTION,
                REQUESTS,
                true,
                open && !named,
                open && named ? PeerSecrets.certificateName(cluster) : null,
                true);
    }

    /** Refuses variables that would not close the port, and would conflict with the flags that do. */
    private static boolean leavesPeerPortOpen(ClusterSpec spec) throws InvalidSpecException {
        if (spec.tls().peer() || spec.pod().hasVariable(CA_KEY_VARIABLE)) {
            return false;
        }
        for (EnvVar variable : Objects.requireNonNullElse(spec.pod().etcdEnv(), List.<EnvVar>of())) {
            if (PEER_TLS_VARIABLE.matcher(variable.getName()).matches()) {
                throw new InvalidSpecException(
                        "spec.pod.etcdEnv",
                        variable.getName() + " would leave the peer port open; remove it, and the operator closes the"
                                + " port, or put your own certificate into spec.TLS.static.member.peerSecret");
            }
        }
        return true;
    }

    /**
     * The API server fills in the default class, so a dry run needs no right to read storage classes. Only an accepted claim
     * tells whether there is one: a refusal throws, and the cluster waits.
     */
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
            throw new KubernetesClientException(
                    "waiting until a volume claim of " + STORAGE + " is accepted; allow it, or ask for another in"
                            + " spec.pod.persistentVolumeClaimSpec: " + ClusterObjects.describe(e),
                    e);
        }
    }
}
