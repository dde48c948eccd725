package dev.quoin.server;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.peer.PeerResponse;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.Crash;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.server.fixture.WiredPeers;
import dev.quoin.server.membership.EtcdRelease;
import dev.quoin.server.membership.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The third member of a cluster starts late, and gets the state from the leader. */
@Timeout(180)
final class StateFromLeaderTest {

    private static final String CLUSTER = "a=http://a:1,b=http://b:1,c=http://c:1";
    private static final long PATIENCE_SECONDS = 60;

    private final WiredPeers network = new WiredPeers(new SystemClock());
    private final List<WiredMember> members = new ArrayList<>();

    @AfterEach
    void closeAll() {
        members.forEach(WiredMember::close);
    }

    @ParameterizedTest
    @CsvSource({
        "snapshot, 3.6, '', false",
        "snapshot, 3.6, write-only-skip-check, true",
        "entries, 3.6, '', false",
        "entries, 3.5, write-only, true"
    })
    void v2DataStopsAMemberOnlyWhereItStopsEtcd(String way, String level, String stage, boolean serves)
            throws Exception {
        startTwo();
        v2("PUT", "/1/pear", "green");
        if (way.equals("snapshot")) {
            compactLog();
        }
        WiredMember late = start("c", level, stage, new CrashableDisk());
        assertThat(outcome(late)).contains(serves ? "serves" : "disallowed custom content");
        assertThat(network.lastSnapshot != null).isEqualTo(way.equals("snapshot"));
    }

    @Test
    void aHiddenV2KeyStopsNoMemberButIsCounted() throws Exception {
        startTwo();
        v2("PUT", "/1/_pear", "green");
        WiredMember late = start("c", "3.6", "", new CrashableDisk());
        assertThat(outcome(late)).isEqualTo("serves");
        assertThat(late.member.state().tree().childCount("/1")).isEqualTo(1);
    }

    @Test
    void aMemberThatRefusedASnapshotStartsOnceTheDataIsDeleted() throws Exception {
        startTwo();
        v2("PUT", "/1/pear", "green");
        compactLog();
        WiredMember late = start("c", "3.5", "write-only", new CrashableDisk());
        assertThat(outcome(late)).contains("disallowed custom content");
        members.remove(late);
        late.close();
        v2("DELETE", "/1/pear", "");
        compactLog();
        WiredMember again = start("c", "3.5", "write-only", late.disk.crashed(Crash.KEEP_UNSYNCED, new Random(1)));
        assertThat(outcome(again)).isEqualTo("serves");
    }

    @Test
    void deletedV2DataStopsNobodyAndLaterDataHoldsOnlyTheClusterVersionBack() throws Exception {
        startTwo();
        v2("PUT", "/1/pear", "green");
        v2("DELETE", "/1/pear", "");
        WiredMember late = start("c", "3.6", "", new CrashableDisk());
        assertThat(outcome(late)).isEqualTo("serves");
        ReplicatedState state = late.member.state();
        assertThat(state.checks().allowsClusterVersion(EtcdRelease.V3_6.version(), state.tree()))
                .isTrue();

        v2("PUT", "/1/pear", "green");
        late.putAndWait("k", "v");
        assertThat(late.fatal).isNotDone();
        assertThat(state.checks().allowsClusterVersion(EtcdRelease.V3_6.version(), state.tree()))
                .isFalse();
        assertThat(state.checks().allowsClusterVersion(EtcdRelease.V3_5.version(), state.tree()))
                .isTrue();
    }

    @Test
    void aSnapshotOfAHigherClusterVersionReplacesNothing() throws Exception {
        startTwo();
        v2("PUT", Membership.versionPath(), "3.5.0");
        compactLog();
        WiredMember late = start("c", "3.4", "", new CrashableDisk());
        assertThat(outcome(late)).contains("invalid downgrade");
        assertThat(late.get("k0")).isNull();
    }

    @Test
    void aSnapshotWithoutAV2TreeIsTakenAndOutlastsARestart() throws Exception {
        network.dropsTrees = true;
        startTwo();
        compactLog();
        WiredMember late = start("c", "3.5", "write-only", new CrashableDisk());
        assertThat(outcome(late)).isEqualTo("serves");
        assertThat(network.lastSnapshot).isNotNull();
        members.remove(late);
        late.close();

        WiredMember again = start("c", "3.5", "write-only", late.disk.crashed(Crash.KEEP_UNSYNCED, new Random(1)));
        assertThat(outcome(again)).isEqualTo("serves");
        assertThat(again.get("k19")).isEqualTo("v199");
        Membership leaders = members.get(0).member.state().membership();
        assertThat(again.member.state().membership().members()).hasSize(3).isEqualTo(leaders.members());
        assertThat(again.member.state().membership().clusterVersion()).isEqualTo(leaders.clusterVersion());
    }

    private void startTwo() throws Exception {
        network.answers = request -> new PeerResponse(404, Map.of(), new byte[0]);
        start("a", "3.5", "", new CrashableDisk());
        start("b", "3.5", "", new CrashableDisk());
        for (WiredMember member : members) {
            assertThat(outcome(member)).isEqualTo("serves");
            Await.until(
                    "a cluster version",
                    () -> !member.member.state().membership().clusterVersion().isEmpty());
        }
    }

    private WiredMember start(String name, String level, String stage, CrashableDisk disk) throws Exception {
        Map<String, Object> settings = WiredMember.settings(name, CLUSTER);
        settings.put("compatibility$_$level", level);
        settings.put("v2$_$deprecation", stage);
        WiredMember member = WiredMember.start(disk, network, settings);
        members.add(member);
        return member;
    }

    private void compactLog() throws Exception {
        members.get(0).putMany(200);
    }

    /** Proposes again what was lost in an election. */
    private void v2(String method, String path, String value) {
        Await.until("the v2 request", () -> {
            CompletableFuture<Boolean> applied = new CompletableFuture<>();
            Request.Builder request =
                    Request.newBuilder().setMethod(method).setPath(path).setVal(value);
            members.get(0)
                    .member
                    .services()
                    .pipeline()
                    .proposals()
                    .propose(request, outcome -> applied.complete(outcome.failure() == null));
            return applied.get(PATIENCE_SECONDS, SECONDS);
        });
    }

    private static String outcome(WiredMember member) throws Exception {
        CompletableFuture.anyOf(member.ready, member.fatal).get(PATIENCE_SECONDS, SECONDS);
        return member.fatal.isDone() ? member.fatal.join().toString() : "serves";
    }
}
