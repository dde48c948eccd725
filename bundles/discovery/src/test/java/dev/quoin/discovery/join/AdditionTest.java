package dev.quoin.discovery.join;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.discovery.DiscoveryException;
import dev.quoin.api.join.JoinSettings;
import dev.quoin.api.join.Joining;
import dev.quoin.common.admission.RemovalRules;
import dev.quoin.rpc.etcdserverpb.Member;
import io.grpc.Status;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AdditionTest {
    private static final String NEW = "http://new:2380";
    private static final List<String> M3 = List.of("http://m3:2380", "http://m3:2379");

    private ModelCluster cluster = new ModelCluster();
    private Joining.PeerCheck peers = members -> {};

    private String join(String name, String url, boolean replace) throws DiscoveryException, InterruptedException {
        JoinSettings settings =
                JoinSettings.of(Map.of("join", "http://gone:2379, http://m2:2379", "join-replace", replace));
        return new Addition(cluster, settings, name, List.of(url)).run(peers);
    }

    private void assertWaits(String name, boolean replace) {
        assertThatThrownBy(() -> join(name, NEW, replace)).isInstanceOf(ModelCluster.Stopped.class);
        assertThat(cluster.changes).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, http://m3:2380", "false, http://m3:2380", "true, " + NEW, "false, " + NEW})
    void aCrashOrALostMessageAtAnyCallEndsWithTheSameChanges(boolean crashes, String url) throws Exception {
        AtomicInteger untilFault = new AtomicInteger();
        for (int at = 1; untilFault.get() <= 0; at++) {
            cluster = new ModelCluster();
            cluster.silent.addAll(M3);
            cluster.silent.remove(url);
            untilFault.set(at);
            cluster.aroundCalls = () -> {
                if (untilFault.decrementAndGet() == 0) {
                    throw crashes ? new ModelCluster.Stopped() : Status.DEADLINE_EXCEEDED.asRuntimeException();
                }
            };
            String members;
            try {
                members = join("m3", url, true);
            } catch (ModelCluster.Stopped crash) {
                members = join("m3", url, true);
            }
            assertThat(members).isEqualTo("1=http://m1:2380,2=http://m2:2380,m3=" + url);
            assertThat(cluster.changes).containsExactly("remove http://m3:2380", "add " + url);
        }
    }

    @Test
    void aMemberIsReplacedOnlyOnRequest() {
        cluster.silent.addAll(M3);
        assertThatThrownBy(() -> join("m3", NEW, false)).hasMessageContaining("--join-replace");
        assertThatThrownBy(() -> join("other", M3.get(0), true)).hasMessageContaining("has this member's peer URL");
        assertThat(cluster.changes).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aMemberThatAnswersAtOneOfItsPortsIsNotReplaced(int silentPort) {
        cluster.silent.add(M3.get(silentPort));
        assertWaits("m3", true);
    }

    @Test
    void aLeaderThatOnlyTheNewcomerCannotReachIsNotReplaced() {
        cluster.silent.addAll(List.of("http://m1:2380", "http://m1:2379"));
        assertWaits("m1", true);
    }

    @Test
    void aMemberThatIsSilentOnlyBrieflyIsNotReplaced() {
        cluster.aroundCalls = () -> {
            cluster.silent.clear();
            cluster.silent.addAll(cluster.seconds() % RemovalRules.DOWN_AFTER.toSeconds() == 0 ? List.of() : M3);
        };
        assertWaits("m3", true);
    }

    @Test
    void aLearnerThatAJoinHasAbandonedIsRemovedOnceItIsSilent() throws Exception {
        join("new", "http://earlier:2380", false);
        cluster.changes.clear();
        assertWaits("new", false);

        cluster.silent.add("http://earlier:2380");
        long began = cluster.seconds();
        join("new", NEW, false);
        assertThat(cluster.seconds() - began).isGreaterThanOrEqualTo(RemovalRules.LOST_AFTER.toSeconds());
        assertThat(cluster.changes).containsExactly("remove http://earlier:2380", "add " + NEW);

        Promotion.ask(cluster, List.of("http://m1:2379"), 5);
        assertThat(cluster.leases).isEmpty();
    }

    @Test
    void anOperatorsLearnerIsWaitedForAndNeverRemoved() throws Exception {
        Member other = cluster.add(Member.newBuilder().setIsLearner(true).addPeerURLs("http://other:2380"));
        cluster.silent.add("http://other:2380");
        assertWaits("new", true);
        assertThat(cluster.refusedAdditions).isOne();
        assertThat(cluster.leases).isEmpty();
        cluster.members.put(other.getID(), other.toBuilder().setIsLearner(false).build());
        assertThat(join("new", NEW, true)).endsWith("4=http://other:2380,new=" + NEW);
    }

    /** The learner in such a list may have served since, and its ID must not be used with an empty log. */
    @Test
    void theListOfAMemberWithoutAQuorumIsNotTrusted() {
        cluster.add(Member.newBuilder().setIsLearner(true).addPeerURLs(NEW));
        cluster.hasQuorum = false;
        assertWaits("new", false);
    }

    @Test
    void aLearnerThatCannotReachItsPeersReplacesNobodyAndIsTakenBack() {
        peers = members -> {
            throw new DiscoveryException("bad certificate");
        };
        cluster.silent.addAll(M3);
        assertThatThrownBy(() -> join("m3", NEW, true)).hasMessageContaining("bad certificate");
        assertThatThrownBy(() -> join("new", NEW, false)).hasMessageContaining("bad certificate");
        assertThat(cluster.changes).containsExactly("add " + NEW, "remove " + NEW);
    }

    @Test
    void whatCannotWorkIsRefusedBeforeAnyChange() {
        assertThatThrownBy(() -> join("new", "http://localhost:2380", false)).hasMessageContaining("cannot reach");
        cluster.version = "3.3.15";
        assertThatThrownBy(() -> join("new", NEW, false)).hasMessageContaining("has no learners");
        assertThat(cluster.changes).isEmpty();
    }
}
