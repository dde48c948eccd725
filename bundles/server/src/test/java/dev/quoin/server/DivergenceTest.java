package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.mvcc.MvccTxn;
import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.Crash;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.fixture.WiredPeers;
import dev.quoin.server.http.QuoinHandlers;
import dev.quoin.snapshot.BboltImages;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Three whole members, of which one comes to have other data than its log says. They are compared every two seconds. */
@Timeout(240)
@Execution(ExecutionMode.CONCURRENT)
@Tag("ci")
final class DivergenceTest {

    private static final String CLUSTER = "a=http://a:1,b=http://b:1,c=http://c:1";
    private static final String COMPARISONS = "quoin_server_replica_comparisons_total";
    private static final String DIFFERING = "quoin_server_replicas_differing";
    private static final long PATIENCE_SECONDS = 60;

    private final WiredPeers network = new WiredPeers(new SystemClock());
    private final List<WiredMember> members = new ArrayList<>();
    private volatile boolean likeEtcd;

    @AfterEach
    void closeAll() {
        members.forEach(WiredMember::close);
    }

    @Test
    void membersWithTheSameDataFindNothing() throws Exception {
        startThree();
        members.get(0).putMany(400);
        agree();
        for (WiredMember member : members) {
            assertThat(member.member.integrity().difference()).isEmpty();
            assertThat(member.member.integrity().fenceReason()).isEmpty();
        }
    }

    @Test
    void catchingUpBySnapshotAndStartingAgainAfterACrashAreNoDifference() throws Exception {
        startThree();
        WiredMember away = follower();
        WiredMember other = otherThan(away);
        network.isolate(away.id(), true);
        other.putMany(200);
        network.isolate(away.id(), false);
        await(() -> network.snapshots.get() > 0 && away.applied() >= other.applied());
        other.putAndWait("after", "snapshot");
        agree();
        members.get(1).close();
        CrashableDisk disk = members.get(1).disk.crashed(Crash.LOSE_UNSYNCED, new Random(1));
        List<WiredMember> left = List.of(members.get(0), members.get(2));
        WiredMember.leaderOf(left).putAndWait("k1", "while away");
        members.set(1, WiredMember.start(disk, network, WiredMember.settings("b", CLUSTER)));
        members.get(1).ready.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        members.get(0).putAndWait("k2", "after");
        agree();
    }

    private void agree() throws Exception {
        for (WiredMember member : members) {
            long before = member.meters.count(COMPARISONS);
            await(() -> member.meters.count(COMPARISONS) >= before + 4);
            assertThat(member.meters.gauge(DIFFERING)).isZero();
        }
    }

    @Test
    void aMemberWithAnotherValueIsFoundAndFenced() throws Exception {
        startThree();
        WiredMember wrong = follower();
        WiredMember other = otherThan(wrong);
        other.putAndWait("k", "v");
        await(() -> "v".equals(wrong.get("k")));
        writeBehindTheLog(wrong);
        other.putAndWait("after", "x");
        await(() -> !wrong.member.integrity().fenceReason().isEmpty());
        assertThat(wrong.meters.gauge(DIFFERING)).isEqualTo(2);
        assertThat(wrong.meters.gauge("quoin_server_fenced")).isEqualTo(1);
        // It is known to be fenced a moment before it refuses.
        await(() -> refusal(wrong).contains("etcdserver: corrupt cluster"));
        for (WiredMember member : members) {
            if (member != wrong) {
                await(() -> member.member.integrity().difference().contains(Long.toHexString(wrong.id())));
                assertThat(member.member.integrity().fenceReason()).isEmpty();
                assertThat(member.member.state().alarms().get(AlarmType.NONE)).isEmpty();
            }
        }
        // The others go on.
        assertThat(other.putAndWait("k", "w")).isPositive();
    }

    @Test
    void aFencedMemberStaysSoOverARestartAndIsWholeOnceItHasAnotherMembersDatabase() throws Exception {
        startThree();
        WiredMember wrong = follower();
        WiredMember other = otherThan(wrong);
        int at = members.indexOf(wrong);
        other.putAndWait("k", "v");
        await(() -> "v".equals(wrong.get("k")));
        writeBehindTheLog(wrong);
        other.putAndWait("after", "x");
        await(() -> !wrong.member.integrity().fenceReason().isEmpty());
        await(() -> wrong.disk.exists(snap(wrong).resolve("fenced")));
        WiredMember again = restarted(at);
        assertThat(again.member.integrity().fenceReason()).isNotEmpty();
        assertThat(again.member.integrity().fenceReason()).contains("majority", "etcdutl rebuild");
        assertThatThrownBy(() -> again.put("x", "y").get(10, TimeUnit.SECONDS))
                .hasMessageContaining("etcdserver: corrupt cluster");
        await(() -> other.applied() >= again.applied());
        writeDatabase(other, again);
        WiredMember whole = restarted(at);
        assertThat(whole.member.integrity().fenceReason()).isEmpty();
        assertThat(whole.disk.list(snap(whole))).doesNotContain("fenced", "rebuild.db");
        other.putAndWait("k", "w");
        await(() -> "w".equals(whole.get("k")) && whole.hash() == other.hash());
        await(() -> members.stream().allMatch(member -> member.meters.gauge(DIFFERING) == 0));
        agree();
    }

    /** Why a put is refused. */
    private static String refusal(WiredMember member) throws Exception {
        return member.put("x", "y")
                .handle((revision, failure) -> String.valueOf(failure))
                .get(PATIENCE_SECONDS, TimeUnit.SECONDS);
    }

    private WiredMember restarted(int at) throws Exception {
        WiredMember before = members.get(at);
        before.close();
        CrashableDisk disk = before.disk.crashed(Crash.LOSE_UNSYNCED, new Random(at));
        WiredMember next = WiredMember.start(disk, network, WiredMember.settings(before.name, CLUSTER));
        members.set(at, next);
        next.ready.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        return next;
    }

    private static Path snap(WiredMember member) {
        return DataDirectory.of(Path.of("/" + member.name), "").snap();
    }

    /** What {@code etcdutl rebuild} does. */
    private static void writeDatabase(WiredMember giver, WiredMember taker) throws Exception {
        Path file = snap(taker).resolve("rebuild.db");
        try (BackendSnapshot pinned = giver.member.state().store().pin();
                DiskFile target = taker.disk.create(file)) {
            new BboltImages(taker.disk).prepare(pinned).writeTo(target.appender(), written -> {});
            target.sync();
        }
        taker.disk.syncDirectory(snap(taker));
    }

    @Test
    void aFencedLeaderTransfersLeadership() throws Exception {
        startThree();
        members.get(0).putAndWait("k", "v");
        WiredMember wrong = WiredMember.leaderOf(members);
        writeBehindTheLog(wrong);
        otherThan(wrong).putAndWait("after", "x");
        await(() -> !wrong.member.integrity().fenceReason().isEmpty());
        await(() -> !wrong.member.loop().leading());
    }

    @Test
    void aMemberThatIsNotQuoinsTellsWhoIsWrong() throws Exception {
        startThree();
        likeEtcd = true;
        WiredMember wrong = members.get(0);
        wrong.putAndWait("k", "v");
        writeBehindTheLog(wrong);
        members.get(1).putAndWait("after", "x");
        await(() -> !wrong.member.integrity().fenceReason().isEmpty());
        assertThat(members.get(1).member.integrity().fenceReason()).isEmpty();
    }

    @Test
    void ofTwoMembersBothWarn() throws Exception {
        start("a=http://a:1,b=http://b:1", "a", "b");
        WiredMember wrong = members.get(0);
        wrong.putAndWait("k", "v");
        writeBehindTheLog(wrong);
        wrong.putAndWait("after", "x");
        await(() -> members.stream()
                .noneMatch(member -> member.member.integrity().difference().isEmpty()));
        assertThat(members)
                .noneMatch(member -> !member.member.integrity().fenceReason().isEmpty());
    }

    /** What a bad memory or a bug would do: the store changes, the log does not say so. */
    private static void writeBehindTheLog(WiredMember member) throws Exception {
        CompletableFuture<Void> written = new CompletableFuture<>();
        member.member.loop().betweenApplies(() -> {
            try {
                StoreTxn storeTxn = member.member.state().store().begin();
                MvccTxn txn = member.member.state().keyValues().begin(storeTxn);
                txn.put(ByteString.copyFromUtf8("k"), ByteString.copyFromUtf8("flipped"), 0);
                txn.end();
                storeTxn.end();
                written.complete(null);
            } catch (BackendException | RuntimeException e) {
                written.completeExceptionally(e);
            }
        });
        written.get(10, TimeUnit.SECONDS);
    }

    private void startThree() throws Exception {
        start(CLUSTER, "a", "b", "c");
    }

    private void start(String cluster, String... names) throws Exception {
        network.answers = this::answer;
        for (String name : names) {
            members.add(WiredMember.start(new CrashableDisk(), network, WiredMember.settings(name, cluster)));
        }
        for (WiredMember member : members) {
            member.ready.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        }
    }

    /** The peer port of the member that a URL names; the third may be one that does not know Quoin's page. */
    private PeerResponse answer(PeerRequest request) {
        WiredMember asked = WiredMember.at(members, request);
        boolean unknown = likeEtcd && asked == members.get(2) && request.path().startsWith(QuoinHandlers.PATH);
        return unknown ? new PeerResponse(404, Map.of(), new byte[0]) : asked.answer(request);
    }

    private WiredMember follower() {
        return otherThan(WiredMember.leaderOf(members));
    }

    /** One through which the cluster can be written to, whoever leads and whatever happens to that member. */
    private WiredMember otherThan(WiredMember member) {
        return members.get(members.get(0) == member ? 1 : 0);
    }

    private static void await(Callable<Boolean> condition) {
        Await.that("the members").until(condition);
    }
}
