package dev.quoin.operator.restore;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quoin.operator.cluster.ClusterDefaults;
import dev.quoin.operator.cluster.ClusterObjects;
import dev.quoin.operator.cluster.Labels;
import dev.quoin.operator.cluster.MemberPods;
import dev.quoin.operator.model.Defaults;
import dev.quoin.operator.model.EtcdCluster;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The EtcdCluster that is restored. An annotation claims it for one restore; once the cluster's reconciler has
 * acknowledged that in the status, it changes no pod or claim until the annotation is removed.
 */
record RestoreTarget(KubernetesClient kubernetes, EtcdCluster cluster) {
    /** The UID of the last restore that finished. */
    static final String RESTORED_BY = EtcdCluster.GROUP + "/restored-by";

    /** The names of the cluster's claims before an unfinished restore; absent until that deletes the first pod. */
    static final String PREVIOUS_CLAIMS = EtcdCluster.GROUP + "/previous-claims";

    /** The UID of the restore that controls the cluster, or empty. */
    String claimedBy() {
        return annotation(EtcdCluster.RESTORE_ANNOTATION);
    }

    boolean acknowledged(String id) {
        return cluster.getStatus() != null && id.equals(cluster.getStatus().restore());
    }

    boolean restoredBy(String id) {
        return id.equals(annotation(RESTORED_BY));
    }

    RestoreHistory history() {
        return RestoreHistory.of(cluster, new ClusterObjects(kubernetes, cluster).members());
    }

    /** See {@link RestoreIds#haveRun}. */
    boolean hasRun(RestoreSpec spec) throws IOException {
        return history().ids().haveRun(spec, claimedBy());
    }

    /** Records a restore without an ID that has succeeded, unless the cluster knows it. */
    void remember(RestoreSpec spec) {
        RestoreHistory history = history();
        if (RestoreSpec.isDerived(spec.id()) && history.ids().find(spec).isEmpty()) {
            new RestoreHistory(history.ids().claimedBy(spec, RestoreIds.SUCCEEDED), history.revision())
                    .copyTo(kubernetes, cluster, new ClusterObjects(kubernetes, cluster).members());
        }
    }

    void claim(String id, RestoreSpec spec, Defaults defaults) {
        ObjectNode metadata = unchanged();
        ObjectNode annotations = metadata.putObject("annotations").put(EtcdCluster.RESTORE_ANNOTATION, id);
        // The members are about to leave with their copies.
        RestoreHistory history = history();
        history.annotations().forEach(annotations::put);
        annotations.put(RestoreHistory.IDS, history.ids().claimedBy(spec, id).annotation());
        if (ClusterDefaults.isMissingIn(cluster, defaults)) {
            annotations.put(Defaults.ANNOTATION, defaults.annotation());
        }
        // A restore that takes over from an unfinished one has the same way back.
        if (claimedBy().isEmpty() && !claims().isEmpty()) {
            annotations.putNull(PREVIOUS_CLAIMS);
        }
        patch(cluster, metadata);
    }

    /** Empty if no restore has touched the members. */
    Optional<List<String>> previousClaims() {
        return Optional.ofNullable(cluster.getMetadata().getAnnotations())
                .map(annotations -> annotations.get(PREVIOUS_CLAIMS))
                .map(names -> names.isEmpty() ? List.of() : List.of(names.split(",")));
    }

    /** Fails if the cluster has changed since it was read, so that a restore that was cancelled deletes nothing. */
    void recordPreviousClaims() {
        List<String> names = previousClaims()
                .orElseGet(() -> claims().stream()
                        .map(claim -> claim.getMetadata().getName())
                        .toList());
        ObjectNode metadata = unchanged();
        metadata.putObject("annotations").put(PREVIOUS_CLAIMS, String.join(",", names));
        patch(cluster, metadata);
    }

    /** False once the members are deleted, unless one of their claims still exists. */
    boolean canRollBack() {
        return previousClaims()
                .map(names -> names.stream()
                        .anyMatch(
                                name -> find(PersistentVolumeClaim.class, name).isPresent()))
                .orElse(true);
    }

    /**
     * Makes a retained claim a member's again, which the cluster's reconciler then adopts. So too its pod, if that is
     * still Terminating on a lost node: the reconciler would fail to create it, and never get to the other members.
     */
    void reattach(String member) {
        ObjectNode metadata = JsonNodeFactory.instance.objectNode();
        Labels.of(cluster).forEach(metadata.putObject("labels").putNull(Labels.RETAINED_FROM)::put);
        find(PersistentVolumeClaim.class, member).ifPresent(claim -> patch(claim, metadata));
        find(Pod.class, member).ifPresent(pod -> patch(pod, metadata));
    }

    /**
     * Gives the first member a claim, if the spec asks for one. An earlier attempt's claim is used again, unless it is outdated
     * and has no volume. Returns false until that one is gone.
     */
    boolean ensureClaim(MemberPods template, String member) {
        Optional<PersistentVolumeClaim> existing = find(PersistentVolumeClaim.class, member);
        if (existing.isEmpty()) {
            template.claim(member).ifPresent(claim -> kubernetes.resource(claim).create());
            return true;
        }
        PersistentVolumeClaim claim = existing.get();
        if (template.outdated(claim)) {
            if (claim.getSpec().getVolumeName() == null) {
                kubernetes.resource(claim).delete();
                return false;
            }
            new ClusterObjects(kubernetes, cluster).annotate(claim, template.annotations());
        }
        return !claim.isMarkedForDeletion();
    }

    private <T extends HasMetadata> Optional<T> find(Class<T> type, String name) {
        return Optional.ofNullable(kubernetes
                .resources(type)
                .inNamespace(cluster.getMetadata().getNamespace())
                .withName(name)
                .get());
    }

    /** Hands the cluster back to its reconciler without a restore. */
    void abandon() {
        ObjectNode metadata = unchanged();
        metadata.putObject("annotations")
                .putNull(EtcdCluster.RESTORE_ANNOTATION)
                .putNull(PREVIOUS_CLAIMS);
        patch(cluster, metadata);
    }

    private List<PersistentVolumeClaim> claims() {
        return kubernetes
                .persistentVolumeClaims()
                .inNamespace(cluster.getMetadata().getNamespace())
                .withLabels(Labels.of(cluster))
                .list()
                .getItems();
    }

    /** Hands the cluster back to its reconciler, which adds the other members. */
    void release(String id, long revision, Instant now) {
        ObjectNode metadata = unchanged();
        ObjectNode annotations = metadata.putObject("annotations")
                .put(RESTORED_BY, id)
                .put(EtcdCluster.RESTORED_AT_ANNOTATION, now.toString())
                .putNull(PREVIOUS_CLAIMS)
                .putNull(EtcdCluster.RESTORE_ANNOTATION);
        RestoreHistory history = new RestoreHistory(history().ids().releasedBy(id), revision);
        history.annotations().forEach(annotations::put);
        EtcdCluster released = patch(cluster, metadata);
        history.copyTo(kubernetes, released, new ClusterObjects(kubernetes, released).members());
    }

    /**
     * Deletes the pods of all other members. Their claims hold what was written after the backup, so they are kept,
     * without an owner.
     *
     * @return the names of those claims
     */
    List<String> removeMembersExcept(List<String> members) {
        String namespace = cluster.getMetadata().getNamespace();
        Map<String, String> labels = Labels.of(cluster);
        for (Pod pod : kubernetes
                .pods()
                .inNamespace(namespace)
                .withLabels(labels)
                .list()
                .getItems()) {
            if (!members.contains(pod.getMetadata().getName())) {
                kubernetes.resource(pod).delete();
                // On a lost node the pod stays Terminating; it must not count as a member meanwhile.
                detach(pod);
            }
        }
        List<String> retained = new ArrayList<>();
        for (PersistentVolumeClaim claim : claims()) {
            if (!members.contains(claim.getMetadata().getName())) {
                new ClusterObjects(kubernetes, cluster).retain(claim);
                retained.add(claim.getMetadata().getName());
            }
        }
        return retained;
    }

    private void detach(Pod pod) {
        ObjectNode metadata = JsonNodeFactory.instance.objectNode();
        Labels.of(cluster).keySet().forEach(metadata.withObjectProperty("labels")::putNull);
        try {
            patch(pod, metadata);
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw e;
            }
        }
    }

    /** Metadata for a patch that fails if the cluster has changed since it was read. */
    private ObjectNode unchanged() {
        return JsonNodeFactory.instance
                .objectNode()
                .put("resourceVersion", cluster.getMetadata().getResourceVersion());
    }

    private <T extends HasMetadata> T patch(T object, ObjectNode metadata) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode().set("metadata", metadata);
        return kubernetes.resource(object).patch(PatchContext.of(PatchType.JSON_MERGE), patch.toString());
    }

    private String annotation(String key) {
        return Labels.annotation(cluster, key);
    }
}
