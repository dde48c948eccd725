package dev.quoin.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quoin.operator.model.ClusterSpec;
import dev.quoin.operator.model.Defaults;
import dev.quoin.operator.model.EtcdCluster;
import dev.quoin.operator.model.InvalidSpecException;
import dev.quoin.operator.plan.ClusterState.Flag;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The pods of members in a locked-down cluster. */
final class MemberPodsTest {
    private static final KubernetesSerialization YAML = new KubernetesSerialization();
    private static final String ALWAYS =
            "fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch, seccompProfile: {type: RuntimeDefault}";
    private static final String RESTRICTED = "allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}";

    @Test
    void meetsTheRestrictedLevelWithOneImageAndNoEmptyDir() throws InvalidSpecException {
        PodSpec pod = pod("");
        assertIs(pod.getSecurityContext(), ALWAYS + ", runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000");
        assertIs(pod.getContainers().get(0).getSecurityContext(), RESTRICTED);
        assertThat(pod.getInitContainers()).isEmpty();
        assertThat(pod.getVolumes()).allMatch(volume -> volume.getEmptyDir() == null);
    }

    @Test
    void mergesTheUsersContexts() throws InvalidSpecException {
        PodSpec pod = pod("securityContext: {runAsUser: 7}, containerSecurityContext: {readOnlyRootFilesystem: true},"
                + " busyboxImage: box");
        assertIs(pod.getSecurityContext(), ALWAYS + ", runAsNonRoot: true, runAsUser: 7");
        assertIs(pod.getContainers().get(0).getSecurityContext(), RESTRICTED + ", readOnlyRootFilesystem: true");
        assertIs(pod.getInitContainers().get(0).getSecurityContext(), RESTRICTED + ", readOnlyRootFilesystem: true");
        assertThat(pod.getContainers().get(0).getVolumeMounts())
                .anyMatch(mount -> mount.getMountPath().equals("/tmp"));
        assertThat(pod.getVolumes()).allMatch(volume -> volume.getEmptyDir() == null);
    }

    @Test
    void mountsTheUsersVolumesAndATokenOnlyForANamedAccount() throws InvalidSpecException {
        assertThat(pod("").getAutomountServiceAccountToken()).isFalse();
        PodSpec pod = pod("serviceAccountName: db, containerSecurityContext: {readOnlyRootFilesystem: true},"
                + " volumes: [{name: own, emptyDir: {}}], volumeMounts: [{name: own, mountPath: /tmp}]");
        assertThat(pod.getAutomountServiceAccountToken()).isTrue();
        assertThat(pod.getServiceAccountName()).isEqualTo("db");
        assertThat(pod.getVolumes()).extracting("name").containsExactly("etcd-data", "own");
        assertThat(pod.getContainers().get(0).getVolumeMounts())
                .extracting("name")
                .containsExactly("etcd-data", "own");
    }

    @Test
    void addsNothingThatContradictsTheUser() throws InvalidSpecException {
        PodSpec pod = pod("containerSecurityContext: {runAsUser: 0, privileged: true}");
        assertIs(pod.getSecurityContext(), ALWAYS);
        assertIs(pod.getContainers().get(0).getSecurityContext(), "runAsUser: 0, privileged: true");
        assertIs(pod("securityContext: {runAsNonRoot: false}").getSecurityContext(), ALWAYS + ", runAsNonRoot: false");
    }

    @Test
    void restartsOnAClaimAsTheUserWhoWroteIt() throws InvalidSpecException {
        MemberPods pods = pods("");
        PersistentVolumeClaim claim = pods.claim("db-a").orElseThrow();
        assertThat(pods.restarted(claim, List.of())
                        .getSpec()
                        .getSecurityContext()
                        .getRunAsUser())
                .isEqualTo(1000);
        claim.getMetadata().getAnnotations().remove(Labels.SECURITY_DEFAULTS);
        PodSpec earlier = pods.restarted(claim, List.of()).getSpec();
        assertIs(earlier.getSecurityContext(), "fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch");
        // Root needs its capabilities for the files that a restore wrote as another user.
        assertIs(earlier.getContainers().get(0).getSecurityContext(), "");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            true  | 3 node(s) didn't match pod anti-affinity rules. preemption: 3 No preemption victims found for incoming pod.
            true  | 3 Insufficient cpu. preemption: 1 Preemption is not helpful for scheduling, 2 No preemption victims found
            false | 3 Insufficient memory. preemption: 3 Preemption is not helpful for scheduling.
            false | 3 node(s) didn't match Pod's node affinity/selector.
            false | pod has unbound immediate PersistentVolumeClaims.
            """)
    void tellsWhetherOtherPodsAreInTheWay(boolean crowded, String message) throws InvalidSpecException {
        Pod pod = pods("").joining("db-a", List.of(), true)
                .edit()
                .withNewStatus()
                .addNewCondition()
                .withType("PodScheduled")
                .withReason("Unschedulable")
                .withMessage(message)
                .endCondition()
                .endStatus()
                .build();
        ClusterSpec spec = ClusterSpec.parse(YAML.unmarshal("size: 1", JsonNode.class), Defaults.COREOS);
        assertThat(PodStates.of(pod, spec, pods(""), Instant.EPOCH).is(Flag.CROWDED_OUT))
                .isEqualTo(crowded);
    }

    private static void assertIs(Object actual, String fields) {
        assertThat(YAML.convertValue(actual, JsonNode.class).toString())
                .isEqualTo(YAML.asJson(YAML.unmarshal("---\n{" + fields + "}", actual.getClass())));
    }

    private static PodSpec pod(String policy) throws InvalidSpecException {
        return pods(policy).joining("db-a", List.of(), true).getSpec();
    }

    private static MemberPods pods(String policy) throws InvalidSpecException {
        EtcdCluster cluster = new EtcdCluster();
        cluster.setMetadata(
                new ObjectMetaBuilder().withName("db").withNamespace("team").build());
        String spec = "---\n{size: 1, pod: {persistentVolumeClaimSpec: {resources: {requests: {storage: 1Gi}}}, "
                + policy + "}}";
        return new MemberPods(cluster, ClusterSpec.parse(YAML.unmarshal(spec, JsonNode.class), Defaults.COREOS));
    }
}
