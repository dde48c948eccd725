package dev.quoin.operator.restore;

import dev.quoin.operator.cluster.Restores;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.runtime.Events;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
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
                        .filter(restore -> !RestoreReconciler.finished(restore) && restores(restore, name))
                        .findFirst();
        if (running.isPresent()) {
            return "waiting for EtcdRestore " + running.get().getMetadata().getName()
                    + ": read its status, or delete it to stop it";
        }
        if (!target.canRollBack()) {
            return "a restore has stopped half-way, and there are no claims to go back to: create a new EtcdRestore";
        }
        if (!target.claimedBy().equals(REQUEST)) {
            return "a restore has stopped half-way: create a new EtcdRestore, or go back to the previous members with:"
                    + " kubectl annotate -n " + namespace + " etcd/" + name + " --overwrite "
                    + EtcdCluster.RESTORE_ANNOTATION + "=" + REQUEST;
        }
        // The restored member leaves first: it has a quorum of its own, to which the old claims would be strangers.
        target.previousClaims().ifPresent(members -> {
            target.removeMembersExcept(members);
            members.forEach(target::reattach);
        });
        target.abandon();
        events.normal(cluster, "RestoreRolledBack", "The cluster goes back to its previous members");
        return "the restore was rolled back";
    }

    @Override
    public void copyHistory(EtcdCluster cluster, List<HasMetadata> members) {
        RestoreHistory.of(cluster, members).copyTo(kubernetes, cluster, members);
    }

    /** Includes a restore that has no plan yet: it has to see the request before that is cleared. */
    private static boolean restores(EtcdRestore restore, String cluster) {
        try {
            return RestoreRun.clusterName(restore).equals(cluster);
        } catch (InvalidSpecException e) {
            return false;
        }
    }
}
