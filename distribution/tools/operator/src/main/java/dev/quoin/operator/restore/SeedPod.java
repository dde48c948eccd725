package dev.quoin.operator.restore;

import dev.quoin.operator.cluster.MemberPods;
import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.MemberImage;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.api.model.VolumeMount;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The first member of a restored cluster: its pod, the Secret with its ticket, and what its status says. */
final class SeedPod {
    private static final String CONTAINER = "restore";
    private static final String TICKET_VOLUME = "restore-ticket";
    private static final String TICKET_MOUNT = "/etc/etcd-restore";

    /** With this variable the member is encrypted, so the restore gets it too, and the user's volumes, one of which has the file. */
    private static final String KEY_FILE = "ETCD_ENCRYPTION_KEY_FILE";

    private SeedPod() {}

    /** The init container runs the operator's image: etcd's has no download tool, and older ones cannot raise revisions. */
    static Pod pod(EtcdCluster cluster, ClusterSpec spec, RestoreStatus.Plan plan, String token, String image) {
        MemberPods pods = new MemberPods(cluster, spec);
        Pod pod = pods.seed(plan.member(), token);
        Container etcd = pod.getSpec().getContainers().get(0);
        ContainerBuilder restore = new ContainerBuilder()
                .withName(CONTAINER)
                .withImage(image)
                .withCommand(
                        "/usr/local/bin/etcd-operator",
                        RestoreMember.COMMAND,
                        "-ticket-dir=" + TICKET_MOUNT,
                        "-sha256=" + plan.sha256(),
                        "-data-dir=" + MemberPods.DATA_DIR,
                        "-name=" + plan.member(),
                        "-peer-url=" + pods.peerUrl(plan.member()),
                        "-cluster-token=" + token,
                        "-bump-revision=" + (plan.newRevision() - plan.backupRevision()))
                .withVolumeMounts(etcd.getVolumeMounts().stream()
                        .filter(it -> Set.of(MemberPods.DATA_MOUNT, "/tmp").contains(it.getMountPath()))
                        .toList())
                .addNewVolumeMount()
                .withName(TICKET_VOLUME)
                .withMountPath(TICKET_MOUNT)
                .withReadOnly(true)
                .endVolumeMount()
                .withResources(etcd.getResources())
                .withSecurityContext(etcd.getSecurityContext())
                .withTerminationMessagePolicy("FallbackToLogsOnError");
        etcd.getEnv().stream()
                .filter(variable -> variable.getName().equals(KEY_FILE))
                .forEach(variable ->
                        restore.addToEnv(variable).addToCommand("-" + RestoreMember.KEY_FILE + "=$(" + KEY_FILE + ")"));
        if (restore.hasEnv()) {
            Objects.requireNonNullElse(spec.pod().volumeMounts(), List.<VolumeMount>of()).stream()
                    .filter(mount -> !mount.getMountPath().equals("/tmp"))
                    .forEach(restore::addToVolumeMounts);
        }
        String level =
                spec.members().predatesQuoinLevels() ? "3.3" : spec.members().level();
        if (MemberImage.isQuoinLevel(level)) {
            // Versions before 3.5 do not know some records of newer databases.
            restore.addNewEnv().withName("QUOIN_ETCDCTL_LEVEL").withValue(level).endEnv();
        }
        // Optional, because the Secret is deleted after the restore and the pod must still restart.
        return new PodBuilder(pod)
                .editSpec()
                .addToInitContainers(restore.build())
                .addNewVolume()
                .withName(TICKET_VOLUME)
                .withNewSecret()
                .withSecretName(secretName(plan))
                .withOptional(true)
                .endSecret()
                .endVolume()
                .endSpec()
                .build();
    }

    static String secretName(RestoreStatus.Plan plan) {
        return plan.member() + "-restore";
    }

    static Secret secret(EtcdRestore owner, RestoreStatus.Plan plan, Ticket ticket) throws IOException {
        return new SecretBuilder()
                .withNewMetadata()
                .withName(secretName(plan))
                .withNamespace(owner.getMetadata().getNamespace())
                .addNewOwnerReference()
                .withApiVersion(owner.getApiVersion())
                .withKind(owner.getKind())
                .withName(owner.getMetadata().getName())
                .withUid(owner.getMetadata().getUid())
                .endOwnerReference()
                .endMetadata()
                .addToData(Ticket.FILE, Base64.getEncoder().encodeToString(ticket.json()))
                .build();
    }

    static boolean ready(@Nullable Pod pod) {
        return pod != null
                && !pod.isMarkedForDeletion()
                && status(pod).getConditions().stream()
                        .anyMatch(it -> "Ready".equals(it.getType()) && "True".equals(it.getStatus()));
    }

    /** Such as after an eviction; the kubelet does not start it again. */
    static boolean ended(Pod pod) {
        return "Failed".equals(status(pod).getPhase())
                || "Succeeded".equals(status(pod).getPhase());
    }

    private static PodStatus status(Pod pod) {
        return Objects.requireNonNullElse(pod.getStatus(), new PodStatus());
    }
}
