package dev.quoin.operator.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A working voter loses its clients before it is removed. */
final class DrainTest extends ClusterFixture {
    private static final int PASSES_MAX = 20;

    @BeforeEach
    void passProbes() {
        cluster.probesPass = true;
    }

    @Test
    void aMemberIsRemovedOnlyAfterItsPodHasBeenUnreadyForAWhile() {
        String old = running(SPEC + "size: 1").get(0);
        cluster.apply(SPEC + "size: 1, image: 'quoin:v2'");
        passUntilDraining();
        assertThat(gate(old)).isEqualTo("False");
        cluster.clockOffset = Duration.ofSeconds(6);
        cluster.pass();
        Pod pod = cluster.pod(old);
        PodCondition ready = condition(pod, "Ready");
        ready.setStatus("False");
        ready.setLastTransitionTime(Instant.now().plusSeconds(6).toString());
        client.resource(pod).updateStatus();
        cluster.clockOffset = Duration.ZERO;
        cluster.pass();
        assertThat(verbs()).containsExactly("learner", "promote", "move");

        cluster.clockOffset = Duration.ofSeconds(13);
        cluster.pass();
        assertThat(verbs()).endsWith("remove");
    }

    @Test
    void aMemberThatIsToStayAfterAllGetsItsClientsBack() {
        List<String> members = running(SPEC + "size: 2");
        cluster.apply(SPEC + "size: 1");
        passUntilDraining();
        assertThat(members).map(this::gate).containsExactlyInAnyOrder("True", "False");
        assertThat(running(SPEC + "size: 2")).isEqualTo(members);
        assertThat(members).map(this::gate).containsOnly("True");
    }

    @ParameterizedTest
    @CsvSource({"3, true, false", "2, true, true", "3, false, true"})
    void aMemberShutsDownFirstOnlyIfItHasAClaimAndTheQuorumCanSpareIt(int size, boolean claims, boolean stillRuns) {
        String spec = SPEC + (claims ? CLAIMS + ", " : "") + "size: ";
        running(spec + size);
        List<Boolean> ran = new ArrayList<>();
        cluster.etcd.atRemoval = name -> ran.add(cluster.names(Pod.class).contains(name));
        running(spec + (size - 1));
        assertThat(ran).containsExactly(stillRuns);
    }

    @Test
    void aMemberWhoseRemovalIsRefusedIsShutDownOnlyOnce() {
        List<String> members = running(SPEC + CLAIMS + ", size: 3");
        List<Boolean> ran = new ArrayList<>();
        cluster.etcd.atRemoval = name -> ran.add(cluster.names(Pod.class).contains(name));
        cluster.etcd.refusesRemoval = true;
        cluster.apply(SPEC + CLAIMS + ", size: 2");
        for (int i = 0; i < 3; i++) {
            cluster.settle();
        }
        assertThat(ran).containsExactly(false, true, true);
        assertThat(cluster.names(Pod.class)).containsExactlyInAnyOrderElementsOf(members);
    }

    @Test
    void restartedMembersMayBecomeReadyThoughTheOperatorCannotReachThem() {
        List<String> members = running(SPEC + "size: 2, " + CLAIMS);
        cluster.etcd.down.addAll(members);
        deleteAll(Pod.class);
        cluster.settle();
        assertThat(members).map(this::gate).containsOnly("True");
    }

    @Test
    void aPodOfAnEarlierReleaseWithoutAGateIsReplacedToo() {
        Pod pod = cluster.pod(running(SPEC + "size: 1").get(0));
        pod.getSpec().getReadinessGates().clear();
        client.resource(pod).update();
        assertThat(running(SPEC + "size: 1, image: 'quoin:v2'"))
                .doesNotContain(pod.getMetadata().getName());
        assertThat(cluster.clockOffset).isZero();
    }

    private void passUntilDraining() {
        for (int i = 0; !cluster.isDraining(); i++) {
            assertThat(i).as("passes, with %s", cluster.etcd.calls).isLessThan(PASSES_MAX);
            cluster.pass();
        }
    }

    private String gate(String member) {
        return condition(cluster.pod(member), Labels.VOTER_GATE).getStatus();
    }

    private static PodCondition condition(Pod pod, String type) {
        return pod.getStatus().getConditions().stream()
                .filter(it -> it.getType().equals(type))
                .findFirst()
                .orElseThrow();
    }
}
