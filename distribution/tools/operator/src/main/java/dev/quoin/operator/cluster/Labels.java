package dev.quoin.operator.cluster;

import dev.quoin.operator.model.EtcdCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import java.util.Map;
import java.util.Objects;

/** The labels, annotations and owner of the objects of a cluster. */
public final class Labels {
    static final String CLUSTER = "etcd_cluster";
    static final String NODE = "etcd_node";

    /** Label of a pod that {@link MemberAffinity} spreads: a digest of its image, level and template. */
    static final String BUILD = "etcd_build";

    /** Label of a claim that the named cluster has given up, and that only a person deletes. */
    public static final String RETAINED_FROM = EtcdCluster.GROUP + "/retained-from";

    static final String VERSION = "etcd.version";

    /** The image of a pod. On a claim: the image that wrote its data, and so can read it. */
    static final String IMAGE = EtcdCluster.GROUP + "/image";

    /** The {@code MemberImage.level} of a pod or claim. Where it is absent, the level follows from {@link #VERSION}. */
    static final String LEVEL = EtcdCluster.GROUP + "/compatibility-level";

    /** A digest of the pod policy and TLS settings that a member was created with. */
    static final String TEMPLATE = EtcdCluster.GROUP + "/template";

    /** On a pod that does not mount the operator's TLS Secret: its name, to reach the member while the spec is invalid. */
    static final String OPERATOR_SECRET = EtcdCluster.GROUP + "/operator-secret";

    /** On the first member's claim: the UID of the cluster that it bootstraps. */
    static final String SEED = EtcdCluster.GROUP + "/seed";

    /** On the first member's claim: "true" until the cluster has had a quorum. Until then a new EtcdCluster of its name may go on founding. */
    static final String FOUNDING = EtcdCluster.GROUP + "/founding";

    /** On the first member's pod: its {@code --initial-cluster-state}, read at each start of the container. */
    static final String CLUSTER_STATE = EtcdCluster.GROUP + "/initial-cluster-state";

    /**
     * On a pod that was created on an existing claim: the digest of the policy that it was created with, which may differ
     * from its claim's {@link #TEMPLATE}. Earlier releases wrote "true".
     */
    static final String RESTARTED = EtcdCluster.GROUP + "/restarted";

    /**
     * Whether {@link SecurityContexts} applies its defaults. A cluster has them unless this is "false". A pod or claim
     * records what it was created with; those of earlier operators record nothing, and had none.
     */
    static final String SECURITY_DEFAULTS = EtcdCluster.GROUP + "/security-defaults";

    /** On a claim whose member the operator has removed, or was about to. */
    static final String REMOVED = EtcdCluster.GROUP + "/removed";

    /** On a cluster: the ID of the last rejected member, the generation of the spec then, and the reason, with spaces between. */
    static final String REJECTED = EtcdCluster.GROUP + "/rejected-member";

    /** On a cluster: the JSON of the last spec that all its members matched. */
    static final String COMPLETED_SPEC = EtcdCluster.GROUP + "/completed-spec";

    /** On a cluster: "true" from the removal of a dead voter during a rollout until the cluster has its size again. */
    static final String VOTER_LOST = EtcdCluster.GROUP + "/voter-lost";

    static final String DEFRAGMENTED = EtcdCluster.GROUP + "/defragmented";

    /** The readiness gate that keeps learners and leaving members out of the client service and the disruption budget. */
    static final String VOTER_GATE = EtcdCluster.GROUP + "/voter";

    /** The reason of that gate's condition while the member is about to be removed. */
    static final String LEAVING = "Leaving";

    private Labels() {}

    /** The labels that all objects of a cluster have. */
    public static Map<String, String> of(EtcdCluster cluster) {
        return Map.of("app", "etcd", CLUSTER, cluster.getMetadata().getName());
    }

    static OwnerReference owner(EtcdCluster cluster) {
        return new OwnerReferenceBuilder()
                .withApiVersion(cluster.getApiVersion())
                .withKind(cluster.getKind())
                .withName(cluster.getMetadata().getName())
                .withUid(cluster.getMetadata().getUid())
                .withController(true)
                .build();
    }

    static ObjectMetaBuilder metadata(EtcdCluster cluster, String name) {
        return unowned(cluster, name).withOwnerReferences(owner(cluster));
    }

    /** For an object that Kubernetes must not delete with the cluster. */
    static ObjectMetaBuilder unowned(EtcdCluster cluster, String name) {
        return new ObjectMetaBuilder()
                .withName(name)
                .withNamespace(cluster.getMetadata().getNamespace())
                .addToLabels(of(cluster));
    }

    /** Empty if it is not set. */
    public static String annotation(HasMetadata object, String key) {
        Map<String, String> annotations = object.getMetadata().getAnnotations();
        return annotations == null ? "" : annotations.getOrDefault(key, "");
    }

    static long generation(EtcdCluster cluster) {
        return Objects.requireNonNullElse(cluster.getMetadata().getGeneration(), 0L);
    }
}
