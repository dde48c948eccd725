package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.MemberException;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveResponse;
import dev.quoin.server.fixture.FutureReply;
import dev.quoin.server.fixture.KeptBackend;
import dev.quoin.server.fixture.MapStore;
import dev.quoin.server.fixture.WiredPeers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Whole members whose safeguards keep still where etcd serves, and act where the cluster needs it. */
@Timeout(240)
@Execution(ExecutionMode.CONCURRENT)
final class SafeguardsTest {

    private static final long LITTLE_BYTES = 64 << 10;
    private static final long PLENTY_BYTES = 1L << 40;
    private static final String NO_SPACE = "database space exceeded";

    private final WiredPeers network = new WiredPeers(new SystemClock());
    private final List<WiredMember> members = new CopyOnWriteArrayList<>();
    private final AtomicInteger questions = new AtomicInteger();

    @AfterEach
    void closeAll() {
        members.forEach(WiredMember::close);
    }

    @Test
    void oneFullDiskRaisesNoAlarmAndASecondDoesUntilItHasRoomAgain() throws Exception {
        start(Map.of(), "a", "b", "c");
        members.get(0).stalling.usableBytes(LITTLE_BYTES);
        Await.until("two decisions", () -> questions.get() > 4);
        for (WiredMember member : members) {
            assertThat(member.put("k", "v").get(30, TimeUnit.SECONDS)).isPositive();
        }

        members.get(1).stalling.usableBytes(LITTLE_BYTES);
        Await.until("the alarm", () -> members.stream().allMatch(SafeguardsTest::alarmed));
        assertThatThrownBy(() -> members.get(2).put("k", "w").get(30, TimeUnit.SECONDS))
                .hasMessageContaining(NO_SPACE);

        members.get(1).stalling.usableBytes(PLENTY_BYTES);
        Await.until("no alarm", () -> members.stream().noneMatch(SafeguardsTest::alarmed));
        assertThat(members.get(0).putAndWait("k", "w")).isPositive();
    }

    @Test
    void theAlarmOfAFullDiskAlsoEndsAfterARestart() throws Exception {
        start(Map.of(), "a");
        WiredMember before = members.remove(0);
        before.stalling.usableBytes(LITTLE_BYTES);
        Await.until("the alarm", () -> alarmed(before));
        before.close();
        WiredMember again = WiredMember.start(before.disk, network, WiredMember.settings("a", "a=http://a:1"));
        members.add(again);
        again.ready.get(60, TimeUnit.SECONDS);
        Await.until("no alarm", () -> !alarmed(again));
        assertThat(again.putAndWait("k", "v")).isPositive();
    }

    @Test
    void theQuotasAlarmStaysUntilItIsDisarmed() throws Exception {
        start(Map.of("quota$_$backend$_$bytes", 10_000L), "a");
        WiredMember alone = members.get(0);
        assertThatThrownBy(() -> alone.put("k", "v".repeat(20_000)).get(30, TimeUnit.SECONDS))
                .hasMessageContaining(NO_SPACE);
        alone.member.services().pipeline().noSpace().withdraw();
        assertThatThrownBy(() -> alone.put("k", "v").get(30, TimeUnit.SECONDS)).hasMessageContaining(NO_SPACE);
    }

    @Test
    void aDiskWithoutRoomForACheckpointKeepsAsLittleLogAsEtcd() throws Exception {
        start(Map.of("max$_$wals", 1), "a");
        WiredMember alone = members.get(0);
        checkpoint(alone);
        Await.until("a checkpoint", () -> files(alone, "snap", ".checkpoint") == 1);
        fillSegments(alone);
        assertThat(files(alone, "wal", ".wal")).isGreaterThan(5);

        alone.stalling.usableBytes(100L << 20);
        Await.until("the log and the checkpoint to go", () -> {
            checkpoint(alone);
            return files(alone, "wal", ".wal") <= 2 && files(alone, "snap", ".checkpoint") == 0;
        });
        assertThat(alone.fatal).isNotDone();
    }

    /** After a switch to an engine that is not durable, the checkpoint and the log after it are the only copy on disk. */
    @Test
    void aNearlyFullDiskKeepsTheCheckpointAndItsLogDuringASwitch() throws Exception {
        start(Map.of("max$_$wals", 1), "a");
        WiredMember alone = members.get(0);
        checkpoint(alone);
        Await.until("a checkpoint", () -> files(alone, "snap", ".checkpoint") == 1);
        ((MapStore) alone.member.state().store()).pretendMoving(true);
        alone.stalling.usableBytes(100L << 20);
        fillSegments(alone);
        // Snapshots are saved one after the other, so the first has ended when the second has its file.
        Await.until("two more snapshots", () -> {
            checkpoint(alone);
            return files(alone, "snap", ".snap") >= 3;
        });
        assertThat(files(alone, "snap", ".checkpoint")).isOne();
        assertThat(files(alone, "wal", ".wal")).isGreaterThan(5);
    }

    @Test
    void aCheckpointThatCannotBeWrittenDoesNotStopTheMember() throws Exception {
        start(Map.of("max$_$wals", 1), "a");
        WiredMember alone = members.get(0);
        alone.stalling.refuseFiles(".checkpoint");
        checkpoint(alone);
        Await.until("an attempt", () -> alone.stalling.refusals() > 0);
        fillSegments(alone);
        assertThat(alone.fatal).isNotDone();
        assertThat(files(alone, "wal", ".wal")).as("the log stays whole").isGreaterThan(5);
    }

    @Test
    void aFencedMemberVotesWhenTheLeaderIsCutOff() throws Exception {
        start(Map.of(), "a", "b", "c");
        List<WiredMember> followers = new ArrayList<>(members);
        WiredMember leader = WiredMember.leaderOf(members);
        followers.remove(leader);
        followers.get(0).member.consensus().fence();
        network.isolate(leader.id(), true);
        assertThat(WiredMember.leaderOf(followers).putAndWait("k", "v")).isPositive();
    }

    @Test
    void aFencedMemberLeadsWhereItAloneHasTheNewestEntries() throws Exception {
        start(Map.of(), "a", "b", "c");
        List<WiredMember> followers = new ArrayList<>(members);
        WiredMember leader = WiredMember.leaderOf(members);
        followers.remove(leader);
        WiredMember behind = followers.get(1);
        network.isolate(behind.id(), true);
        leader.putAndWait("k", "v");
        followers.get(0).member.consensus().fence();
        members.remove(leader);
        leader.close();
        network.isolate(behind.id(), false);
        Await.until("the entry to reach the other member", () -> "v".equals(behind.get("k")));
    }

    @Test
    void theHealthCheckOfAMemberWhoseDiskHangsEndsWithATimeOut() throws Exception {
        start(Map.of(), "a", "b", "c");
        WiredMember leader = WiredMember.leaderOf(members);
        WiredMember hung = members.get(members.get(0) == leader ? 1 : 0);
        hung.stalling.stall(true);
        try {
            leader.putAndWait("k", "v");
            leader.putAndWait("k", "w");
            CompletableFuture<MemberException> outcome = new CompletableFuture<>();
            new MemberHealth(hung.member).read(outcome::complete);
            assertThat(outcome.get(60, TimeUnit.SECONDS)).hasMessageContaining("request timed out");
        } finally {
            hung.stalling.stall(false);
        }
    }

    @Test
    void theAlarmOfAFullDiskEndsWhenItsMemberIsRemoved() throws Exception {
        start(Map.of(), "a", "b");
        WiredMember staying = WiredMember.leaderOf(members);
        WiredMember full = members.get(members.get(0) == staying ? 1 : 0);
        full.stalling.usableBytes(LITTLE_BYTES);
        Await.until("the alarm", () -> alarmed(staying));

        FutureReply<MemberRemoveResponse> removed = new FutureReply<>();
        staying.requests()
                .remove(
                        Caller.ANONYMOUS,
                        MemberRemoveRequest.newBuilder().setID(full.id()).build(),
                        removed);
        removed.get(60, TimeUnit.SECONDS);
        members.remove(full);
        full.close();

        Await.until("no alarm", () -> !alarmed(staying));
        assertThat(staying.putAndWait("k", "v")).isPositive();
    }

    @Test
    void anIdleMemberStopsWhenItsEngineHasFailed() throws Exception {
        start(Map.of(), "a");
        WiredMember alone = members.get(0);
        ((MapStore) alone.member.state().store()).fail(new BackendException("injected"));
        assertThat(alone.fatal.get(60, TimeUnit.SECONDS)).hasMessage("injected");
    }

    @Test
    void aCheckpointFollowsOneThatCouldNotReadTheStore() throws Exception {
        start(Map.of(), "a");
        WiredMember alone = members.get(0);
        alone.putAndWait("k", "v");
        ((MapStore) alone.member.state().store()).damage(Bucket.KEY, 1);
        Await.until("a checkpoint", () -> {
            checkpoint(alone);
            return files(alone, "snap", ".checkpoint") > 0;
        });
        assertThat(files(alone, "snap", ".snap")).isGreaterThan(1);
        assertThat(alone.fatal).isNotDone();
    }

    private static boolean alarmed(WiredMember member) {
        return member.member.state().alarms().raised(AlarmType.NOSPACE);
    }

    private static void checkpoint(WiredMember member) throws Exception {
        member.member.loop().betweenApplies(member.member.consensus().snapshots()::cutLog);
        member.putAndWait("k", "v");
    }

    private static void fillSegments(WiredMember member) throws Exception {
        for (int i = 0; i < 200; i++) {
            member.putAndWait("k", "v".repeat(3_000));
        }
    }

    private static long files(WiredMember member, String directory, String suffix) {
        return member.disk.list(Path.of("/" + member.name, "member", directory)).stream()
                .filter(name -> name.endsWith(suffix))
                .count();
    }

    private void start(Map<String, Object> flags, String... names) throws Exception {
        network.answers = request -> {
            if (request.path().equals("/quoin/conditions")) {
                questions.incrementAndGet();
            }
            return WiredMember.at(members, request).answer(request);
        };
        List<String> cluster = new ArrayList<>();
        for (String name : names) {
            cluster.add(name + "=http://" + name + ":1");
        }
        for (String name : names) {
            Map<String, Object> settings = WiredMember.settings(name, String.join(",", cluster));
            settings.putAll(flags);
            members.add(WiredMember.start(new CrashableDisk(), network, new KeptBackend(), settings));
        }
        for (WiredMember member : members) {
            member.ready.get(60, TimeUnit.SECONDS);
        }
    }
}
