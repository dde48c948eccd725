package dev.quoin.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The status says what the operator waits for, and what a person can do. */
final class WaitReasonTest extends ClusterFixture {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            conditions: [{type: PodScheduled, status: "False", message: Insufficient cpu}]       | Insufficient cpu
            initContainerStatuses: [{name: check-dns, state: {running: {}}}]                     | waits for the pod's DNS name
            containerStatuses: [{name: etcd, state: {waiting: {reason: ContainerCreating}}}]     | see kubectl describe pod
            containerStatuses: [{name: etcd, state: {waiting: {reason: Err, message: no image}}}] | Err: no image
            containerStatuses: [{name: etcd, lastState: {terminated: {exitCode: 1, message: x}}}] | exited with 1: x
            containerStatuses: [{name: etcd, state: {terminated: {exitCode: 1, message: permission denied}}}] | make the volume writable
            containerStatuses: [{name: etcd, state: {terminated: {exitCode: 137, reason: OOMKilled}}}] | raise spec.pod.resources
            containerStatuses: [{name: etcd, state: {terminated: {exitCode: 1, message: '{"level":"fatal","error":"x"} y'}}}] | with 1: x)
            """)
    void namesWhatHoldsUpAPod(String status, String reason) {
        cluster.apply(SPEC + "size: 1");
        cluster.pass();
        Pod pod = cluster.all(Pod.class).get(0);
        pod.setStatus(client.getKubernetesSerialization().unmarshal("---\n{" + status + "}", PodStatus.class));
        client.resource(pod).updateStatus();
        cluster.settle();
        assertThat(cluster.status().reason())
                .startsWith("waiting for the first member (pod db-")
                .contains(reason);
    }

    @Test
    void saysWhatToDoWhenMostNodesAreLost() {
        List<String> lost = running(SPEC + "size: 3, " + CLAIMS).subList(0, 2);
        for (String name : lost) {
            Pod pod = cluster.pod(name);
            pod.addFinalizer("example.com/lost-node");
            client.resource(pod).update();
            client.resource(pod).delete();
        }
        cluster.settle();
        assertThat(cluster.status().reason())
                .contains(
                        "kubectl -n " + cluster.pod(lost.get(0)).getMetadata().getNamespace() + " delete pod --force "
                                + String.join(" ", lost),
                        "restore the cluster from a backup");
    }

    @Test
    void advisesNoRestoreWhileThePodsAreReady() {
        String member = running(SPEC + "size: 1").get(0);
        Pod pod = cluster.pod(member);
        String status = "phase: Running\nconditions: [{type: Ready, status: 'True'}]";
        pod.setStatus(client.getKubernetesSerialization().unmarshal(status, PodStatus.class));
        client.resource(pod).updateStatus();
        cluster.etcd.down.add(member);
        cluster.settle();
        assertThat(cluster.status().reason())
                .contains("can reach them and log in")
                .doesNotContain("restore");
    }

    @Test
    void saysThatItIsPaused() {
        running(SPEC + "size: 1");
        cluster.apply(SPEC + "size: 2, paused: true");
        cluster.settle();
        assertThat(cluster.status().reason()).endsWith("set spec.paused to false");
    }
}
