package dev.quoin.operator.restore;

import dev.quoin.operator.cluster.ClusterObjects;
import dev.quoin.operator.cluster.MemberPods;
import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.InvalidSpecException;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Asks the API server whether it would accept what a restore creates, while the old members still exist. */
record DryRun(KubernetesClient kubernetes, EtcdCluster cluster, ClusterSpec spec) {
    /** Bad Request, Forbidden (quota, Pod Security, webhooks, RBAC) and Unprocessable Entity. */
    private static final Set<Integer> REFUSALS = Set.of(400, 403, 422);

    /** What an earlier pass has created is not asked for again. */
    void check(Pod seed, Secret ticket) throws IOException, InvalidSpecException {
        new ClusterObjects(kubernetes, cluster).ensureMemberSecrets(spec);
        create(ticket);
        Optional<PersistentVolumeClaim> claim =
                new MemberPods(cluster, spec).claim(seed.getMetadata().getName());
        Optional<PersistentVolumeClaim> accepted = claim.isPresent() ? create(claim.get()) : Optional.empty();
        if (accepted.isPresent()) {
            checkQuotas(accepted.get());
        }
        create(seed);
    }

    private <T extends HasMetadata> Optional<T> create(T object) throws IOException {
        if (kubernetes.resource(object).get() != null) {
            return Optional.empty();
        }
        try {
            return Optional.of(kubernetes.resource(object).dryRun().create());
        } catch (KubernetesClientException e) {
            if (!REFUSALS.contains(e.getCode())) {
                throw e;
            }
            throw new IOException(
                    "the " + object.getKind() + " of the restored member would be refused: "
                            + ClusterObjects.describe(e),
                    e);
        }
    }

    /** A dry run counts one claim. The old claims are kept, so there must be room for one for each member. */
    private void checkQuotas(PersistentVolumeClaim claim) throws IOException {
        BigDecimal count = BigDecimal.valueOf(spec.size());
        BigDecimal bytes = count.multiply(Quantity.getAmountInBytes(
                claim.getSpec().getResources().getRequests().get("storage")));
        String ofClass = claim.getSpec().getStorageClassName() + ".storageclass.storage.k8s.io/";
        Map<String, BigDecimal> needed = new TreeMap<>(Map.of("count/persistentvolumeclaims", count));
        for (String prefix : List.of("", ofClass)) {
            needed.put(prefix + "persistentvolumeclaims", count);
            needed.put(prefix + "requests.storage", bytes);
        }
        for (ResourceQuota quota : quotas()) {
            for (var need : needed.entrySet()) {
                Quantity hard = quota.getStatus().getHard().get(need.getKey());
                Quantity used = quota.getStatus().getUsed().getOrDefault(need.getKey(), new Quantity("0"));
                if (hard != null
                        && used.getNumericalAmount().add(need.getValue()).compareTo(hard.getNumericalAmount()) > 0) {
                    throw new IOException("ResourceQuota " + quota.getMetadata().getName() + " has no room for "
                            + spec.size() + " new claims beside the old ones (" + need.getKey() + ": " + used + " of "
                            + hard + " used): raise it, or delete claims that are not needed");
                }
            }
        }
    }

    /** Those with scopes, which may not cover the claims, are left to the dry run. */
    private List<ResourceQuota> quotas() {
        return kubernetes.resourceQuotas().inNamespace(cluster.getMetadata().getNamespace()).list().getItems().stream()
                .filter(quota -> quota.getStatus() != null)
                .filter(quota -> quota.getSpec() == null || quota.getSpec().getScopeSelector() == null)
                .toList();
    }
}
