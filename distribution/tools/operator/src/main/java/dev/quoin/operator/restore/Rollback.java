package dev.quoin.operator.restore;

import dev.quoin.operator.cluster.Restores;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.runtime.Events;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** The way back from a restore that failed or was deleted half-way, to the claims that the cluster had before. */
public record Rollback(KubernetesClient kubernetes, Events events) implements Restores {
    /** The value of the restore annotation that asks for it. */
    static final String REQUEST = "roll-back";

    @Override
    public String attend(EtcdCluster cluster) {
        String namespace = cluster.getMetadata().getNamespace();
        String name = cluster.getMetadata().getName();
        RestoreTarget target = new RestoreTarget(kubernetes, cluster);
        Optional<EtcdRestore> running =
                kubernetes.resources(EtcdRestore.class).inNamespace(namespace).list().getItems().stream()
                        .filter(restore -> !RestoreReconciler.finished(restore) && restore.getStatus() != null)
                        .filter(restore -> restore.getStatus().plan() != null
                                && restore.getStatus().plan().cluster().equals(name))
                        .findFirst();
        if (running.isPresent()) {
            return "waiting for EtcdRestore " + running.get().getMetadata().getName()
                    + ": read its status, or delete it to stop it";
        }
        Optional<List<String>> previous = target.previousClaims();
        List<PersistentVolumeClaim> claims = previous.orElse(List.of()).stream()
                .map(claim -> kubernetes
                        .persistentVolumeClaims()
                        .inNamespace(namespace)
                        .withName(claim)
                        .get())
                .filter(Objects::nonNull)
                .toList();
        if (previous.isPresent() && claims.isEmpty()) {
            return "a restore has stopped half-way, and there are no claims to go back to: create a new EtcdRestore";
        }
        if (!target.claimedBy().equals(REQUEST)) {
            return "a restore has stopped half-way: create a new EtcdRestore, or go back to the previous members with:"
                    + " kubectl annotate -n " + namespace + " etcd/" + name + " --overwrite "
                    + EtcdCluster.RESTORE_ANNOTATION + "=" + REQUEST;
        }
        // The restored member leaves first: it has a quorum of its own, to which the old claims would be strangers.
        previous.ifPresent(target::removeMembersExcept);
        claims.forEach(target::reattach);
        target.abandon();
        events.normal(cluster, "RestoreRolledBack", "The cluster goes back to its previous members");
        return "the restore was rolled back";
    }
}
