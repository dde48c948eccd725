package dev.quoin.operator.runtime;

import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reads and converts what earlier operators have stored, coreos's among them. The reconcilers call it for each object that they meet, since
 * an old object may come back from a backup of the API server at any time. A converted object is not written again.
 */
public final class Migrations {
    private Migrations() {}

    /**
     * Removes the owner that earlier operators gave a claim, with which Kubernetes would delete it.
     *
     * @param labels what identifies the claim in place of its owner; those of coreos's operator lack them
     */
    public static void disown(
            KubernetesClient kubernetes, PersistentVolumeClaim claim, String ownerKind, Map<String, String> labels) {
        List<OwnerReference> owners = claim.getMetadata().getOwnerReferences();
        List<OwnerReference> others = owners.stream()
                .filter(owner -> !ownerKind.equals(owner.getKind()))
                .toList();
        if (!others.equals(owners)) {
            claim.getMetadata().getLabels().putAll(labels);
            claim.getMetadata().setOwnerReferences(others);
            kubernetes.resource(claim).update();
        }
    }

    /** Returns whether a backup whose status names no owned path has written to one. It recorded only its last file, or its archive's folder. */
    public static boolean hasWrittenTo(String path, @Nullable String recorded, boolean continuous) {
        return recorded != null && (continuous ? recorded.equals(path) : recorded.startsWith(path + "_v"));
    }
}
