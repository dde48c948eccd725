package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.mvcc.WatchStream;
import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.PinnedImage;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.api.snapshot.StoredImage;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.Crash;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.MemberAddResponse;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveResponse;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.fixture.FutureReply;
import dev.quoin.server.fixture.WiredPeers;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.MembershipJson;
import dev.quoin.snapshot.BboltImages;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Three whole members, each with its own executors and disk, in one JVM. */
@Timeout(180)
final class ClusterTest {

    private static final String CLUSTER = "a=http://a:1,b=http://b:1,c=http://c:1";
    private static final long PATIENCE_SECONDS = 60;

    private final WiredPeers network = new WiredPeers(new SystemClock());
    private final List<WiredMember> members = new ArrayList<>();

    @AfterEach
    void closeAll() {
        members.forEach(WiredMember::close);
    }

    @Test
    void threeMembersElectALeaderAndReplicate() throws Exception {
        startThree();
        assertThat(members.get(0).putAndWait("k", "v")).isPositive();
        await(() ->
                "v".equals(members.get(1).get("k")) && "v".equals(members.get(2).get("k")));
        await(() -> members.get(1).hash() == members.get(0).hash());
    }

    @Test
    void aFollowerPassesAProposalOn() throws Exception {
        startThree();
        WiredMember follower = follower();
        assertThat(follower.putAndWait("k", "v")).isEqualTo(2);
        assertThat(follower.get("k")).isEqualTo("v");
    }

    @Test
    void aMemberThatWasAwayCatchesUpBySnapshot() throws Exception {
        startThree();
        WiredMember away = follower();
        WiredMember other = otherThan(away);
        network.isolate(away.id(), true);
        other.putMany(300);
        network.isolate(away.id(), false);
        await(() -> away.applied() >= other.applied() && away.hash() == other.hash());
        assertThat(network.snapshots.get()).isPositive();
        assertThat(away.get("k19")).isEqualTo("v299");
        // It goes on by the log.
        other.putAndWait("after", "x");
        await(() -> "x".equals(away.get("after")));
    }

    @Test
    void aClientsSnapshotHasEveryAcknowledgedWriteUnlessTheMemberStaysWithoutALeader() throws Exception {
        for (String name : List.of("a", "b", "c")) {
            Map<String, Object> settings = WiredMember.settings(name, CLUSTER);
            // The member that returns then finds its leader at once, and causes no election.
            settings.put("pre$_$vote", "true");
            settings.put("election$_$timeout", 1000L);
            members.add(WiredMember.start(new CrashableDisk(), network, settings));
        }
        awaitReady();
        WiredMember away = follower();
        WiredMember other = otherThan(away);
        network.isolate(away.id(), true);
        long written = other.putAndWait("k", "v");
        assertThat(revisionOfSnapshot(away).get(PATIENCE_SECONDS, TimeUnit.SECONDS))
                .isLessThan(written);

        CompletableFuture<Long> revision = revisionOfSnapshot(away);
        network.isolate(away.id(), false);
        assertThat(revision.get(PATIENCE_SECONDS, TimeUnit.SECONDS)).isGreaterThanOrEqualTo(written);
    }

    private static CompletableFuture<Long> revisionOfSnapshot(WiredMember member) {
        FutureReply<PinnedImage> reply = new FutureReply<>();
        member.requests().snapshot(Caller.ANONYMOUS, reply);
        return reply.thenApply(pinned -> pinned.header().getRevision());
    }

    @Test
    void aSnapshotsPartsAreAllOfOneIndex() throws Exception {
        startThree();
        WiredMember away = follower();
        WiredMember other = otherThan(away);
        network.isolate(away.id(), true);
        other.putMany(200);
        network.isolate(away.id(), false);
        other.putMany(100); // while the snapshot is made
        await(() -> away.applied() >= other.applied());
        byte[] database = network.lastDatabase;
        CrashableDisk disk = new CrashableDisk();
        Path file = Path.of("/db");
        try (DiskFile open = disk.create(file)) {
            open.write(ByteBuffer.wrap(database), 0);
        }
        try (StoredImage image = new BboltImages(disk).read(file)) {
            assertThat(ConsistentIndex.read(image))
                    .isEqualTo(network.lastSnapshot.snapshot().index());
        }
    }

    @Test
    void aDamagedDatabaseIsRefusedWithTheReasonAndAnotherOneComes() throws Exception {
        startThree();
        WiredMember away = follower();
        network.meddling = bytes -> Arrays.copyOf(bytes, bytes.length / 2);
        network.isolate(away.id(), true);
        WiredMember other = otherThan(away);
        other.putMany(200);
        network.isolate(away.id(), false);
        await(() -> network.lastRefusal != null);
        assertThat(network.lastRefusal).isInstanceOf(DamagedImageException.class);
        // What it had in its log when it was cut off it may have applied since.
        assertThat(away.applied()).isLessThan(network.lastSnapshot.snapshot().index());
        network.meddling = bytes -> bytes;
        await(() -> away.applied() >= other.applied() && away.hash() == other.hash());
        assertThat(away.disk.list(Path.of("/" + away.name + "/member/snap")))
                .noneMatch(name -> name.startsWith("tmp") || name.endsWith(".snap.db"));
    }

    @Test
    void watchersSeeEveryRevisionOnceAcrossASnapshot() throws Exception {
        startThree();
        WiredMember away = follower();
        WiredMember other = otherThan(away);
        long begun = other.putAndWait("w", "0");
        await(() -> away.member.state().keyValues().revision() >= begun);
        List<Long> seen = new CopyOnWriteArrayList<>();
        WatchStream stream = away.member
                .state()
                .current()
                .watch(
                        new WatchListener() {
                            @Override
                            public boolean offer(long watchId, WatchEvents events) {
                                events.events()
                                        .forEach(event -> seen.add(event.getKv().getModRevision()));
                                return true;
                            }

                            @Override
                            public void compacted(long watchId, long compactRevision) {
                                seen.add(-compactRevision);
                            }
                        },
                        () -> true);
        long id = stream.create(new WatchSpec(0, ByteString.copyFromUtf8("w"), null, 0, false, false, false));
        network.isolate(away.id(), true);
        for (int i = 1; i <= 200; i++) {
            other.putAndWait("w", "" + i);
        }
        network.isolate(away.id(), false);
        await(() -> network.snapshots.get() > 0 && away.applied() >= other.applied());
        long after = other.putAndWait("w", "after");
        await(() -> seen.contains(after));
        List<Long> all = LongStream.rangeClosed(begun + 1, after).boxed().toList();
        assertThat(seen).isEqualTo(all);
        assertThat(stream.cancel(id)).isTrue();
        stream.close();
    }

    @Test
    void aClusterGoesOnAfterAllMembersWereKilled() throws Exception {
        startThree();
        members.get(0).putMany(120);
        long index = members.get(0).applied();
        List<WiredMember> killed = List.copyOf(members);
        List<CrashableDisk> disks = killed.stream()
                .map(member -> member.disk.crashed(Crash.LOSE_UNSYNCED, new Random(1)))
                .toList();
        closeAll();
        members.clear();
        for (int i = 0; i < 3; i++) {
            members.add(WiredMember.start(disks.get(i), network, WiredMember.settings(killed.get(i).name, CLUSTER)));
        }
        awaitReady();
        for (WiredMember member : members) {
            await(() -> member.applied() > index && "v119".equals(member.get("k19")));
        }
        assertThat(members.get(0).putAndWait("k", "again")).isPositive();
    }

    @Test
    void aMemberJoinsARunningClusterAndCatchesUp() throws Exception {
        startThree();
        WiredMember other = members.get(0);
        other.putMany(120);
        join("d", CLUSTER + ",d=http://d:1");
        WiredMember joined = members.get(3);
        await(() -> "v119".equals(joined.get("k19")) && joined.hash() == other.hash());
        long cluster = other.member.headers().clusterId();
        assertThat(joined.member.headers().clusterId()).isEqualTo(cluster);
        await(() -> joined.member.state().membership().members().size() == 4);
    }

    @Test
    void joiningIsRefusedInEtcdsWordsWhereTheListsDiffer() throws Exception {
        startThree();
        network.answers = this::page;
        Map<String, Object> settings = WiredMember.settings("d", CLUSTER + ",d=http://d:1");
        settings.put("initial$_$cluster$_$state", "existing");
        assertThatThrownBy(() -> WiredMember.start(new CrashableDisk(), network, settings))
                .isInstanceOf(BootException.class)
                .hasMessageStartingWith("error validating peerURLs {ClusterID:")
                .hasMessageEndingWith(": member count is unequal");
    }

    @Test
    void anEmptyDirectoryDoesNotTakeTheIdOfAMemberThatHasRun() throws Exception {
        startThree();
        network.answers = this::page;
        await(() -> members.stream()
                .flatMap(each -> each.member.state().membership().members().stream())
                .noneMatch(member -> member.clientUrls().isEmpty()));
        Map<String, Object> settings = WiredMember.settings("c", CLUSTER);
        settings.put("initial$_$cluster$_$state", "existing");
        assertThatThrownBy(() -> WiredMember.start(new CrashableDisk(), network, settings))
                .isInstanceOf(BootException.class)
                .hasMessageContainingAll("has already been bootstrapped", "--join-replace");
    }

    @Test
    void oneMemberGoesOnAloneWithItsDataWhereThatIsForced() throws Exception {
        startThree();
        WiredMember survivor = follower();
        WiredMember other = otherThan(survivor);
        other.putMany(70);
        await(() -> survivor.applied() >= other.applied());
        closeAll();
        members.clear();
        CrashableDisk disk = survivor.disk.crashed(Crash.LOSE_UNSYNCED, new Random(1));
        Map<String, Object> settings = WiredMember.settings(survivor.name, CLUSTER);
        settings.put("force$_$new$_$cluster", true);
        members.add(WiredMember.start(disk, network, settings));
        awaitReady();
        WiredMember alone = members.get(0);
        assertThat(alone.get("k19")).isEqualTo("v59");
        assertThat(alone.putAndWait("k", "alone")).isPositive();
        assertThat(alone.member.state().membership().members())
                .extracting(ClusterMember::id)
                .containsExactly(survivor.id());
    }

    @Test
    void aLeaderThatStopsTransfersLeadership() throws Exception {
        startThree();
        // Raft gives up after an election time-out, which can be too short for the successor.
        await(() -> handsOver(WiredMember.leaderOf(members)));
    }

    /** Whether the very next term is another member's. */
    private static boolean handsOver(WiredMember first) throws Exception {
        CountDownLatch done = new CountDownLatch(1);
        long term = first.member.loop().term();
        first.member.transferLeadership(done::countDown);
        assertThat(done.await(PATIENCE_SECONDS, TimeUnit.SECONDS)).isTrue();
        // The wait for the successor's first message may end before that comes.
        await(() -> first.member.loop().leader() != 0);
        return !first.member.loop().leading() && first.member.loop().term() == term + 1;
    }

    @Test
    void whatCameWithASnapshotIsImportedAtTheNextStartWhereACrashCameBefore() throws Exception {
        startThree();
        WiredMember away = follower();
        WiredMember other = otherThan(away);
        network.isolate(away.id(), true);
        other.putMany(200);
        network.isolate(away.id(), false);
        await(() -> network.snapshots.get() > 0 && away.applied() >= other.applied());
        Path snap = Path.of("/" + away.name + "/member/snap");
        closeAll();
        members.remove(away);
        members.clear();
        CrashableDisk disk = away.disk.crashed(Crash.LOSE_UNSYNCED, new Random(1));
        for (String name : disk.list(snap)) {
            if (name.endsWith(".checkpoint")) {
                disk.rename(snap.resolve(name), snap.resolve(name.replace(".checkpoint", ".snap.db")));
            }
        }
        Map<String, Object> settings = WiredMember.settings(away.name, CLUSTER);
        settings.put("force$_$new$_$cluster", true);
        members.add(WiredMember.start(disk, network, settings));
        awaitReady();
        assertThat(members.get(0).get("k19")).isEqualTo("v199");
        assertThat(disk.list(snap)).noneMatch(name -> name.endsWith(".snap.db"));
    }

    @Test
    void aLostCheckpointIsNamedWhereASnapshotHasLeftAGapInTheLog() throws Exception {
        startThree();
        WiredMember away = follower();
        WiredMember other = otherThan(away);
        network.isolate(away.id(), true);
        other.putMany(200);
        network.isolate(away.id(), false);
        await(() -> network.snapshots.get() > 0 && away.applied() >= other.applied());
        away.putAndWait("behind", "the gap");
        closeAll();
        members.clear();
        CrashableDisk disk = away.disk.crashed(Crash.KEEP_UNSYNCED, new Random(1));
        Path snap = Path.of("/" + away.name + "/member/snap");
        for (String name : disk.list(snap)) {
            if (name.endsWith(".checkpoint")) {
                disk.delete(snap.resolve(name));
            }
        }
        assertThatThrownBy(() -> WiredMember.start(disk, network, WiredMember.settings(away.name, CLUSTER)))
                .hasMessageContaining("there is no checkpoint after index 0")
                .hasMessageContaining(".wal")
                .hasMessageContaining("etcdutl rebuild");
    }

    @Test
    void aLeaderWhoseDiskStallsTransfersLeadership() throws Exception {
        startThree();
        WiredMember first = WiredMember.leaderOf(members);
        first.stalling.stall(true);
        CompletableFuture<Long> unknown = first.put("unknown", "v");
        await(() -> WiredMember.leaderOf(members) != first);
        assertThat(WiredMember.leaderOf(members).putAndWait("k", "v")).isPositive();
        await(() -> !first.member.loop().leading()
                && first.member.consensus().stall().stalled());
        await(() -> !first.member.state().keyValues().lessor().primary());
        first.stalling.stall(false);
        await(() -> !first.member.consensus().stall().stalled() && "v".equals(first.get("k")));
        assertThat(first.putAndWait("k", "again")).isPositive();
        await(unknown::isDone);
        assertThat(first.meters.count("quoin_server_log_disk_stalls_total")).isPositive();
    }

    @Test
    void aLeaderThatIsRemovedEndsInEtcdsWordsAndTheOthersGoOn() throws Exception {
        startThree();
        WiredMember removed = WiredMember.leaderOf(members);
        FutureReply<MemberRemoveResponse> answer = new FutureReply<>();
        removed.requests()
                .remove(
                        Caller.ANONYMOUS,
                        MemberRemoveRequest.newBuilder().setID(removed.id()).build(),
                        answer);
        assertThat(answer.get(PATIENCE_SECONDS, TimeUnit.SECONDS).getMembersCount())
                .isEqualTo(2);
        assertThat(removed.fatal.get(PATIENCE_SECONDS, TimeUnit.SECONDS))
                .hasMessage("the member has been permanently removed from the cluster");
        removed.close();
        members.remove(removed);
        assertThat(WiredMember.leaderOf(members).putAndWait("k", "v")).isPositive();
    }

    @Test
    void aSingleVoterWithAStalledDiskGoesOnWaiting() throws Exception {
        members.add(WiredMember.start(new CrashableDisk(), network, WiredMember.settings("a", "a=http://a:1")));
        awaitReady();
        WiredMember alone = members.get(0);
        alone.stalling.stall(true);
        CompletableFuture<Long> slow = alone.put("k", "v");
        await(() -> alone.member.consensus().stall().stalled());
        assertThat(alone.member.loop().leading()).isTrue();
        assertThat(slow).isNotDone();
        alone.stalling.stall(false);
        assertThat(slow.get(10, TimeUnit.SECONDS)).isPositive();
    }

    private void join(String name, String cluster) throws Exception {
        MemberAddRequest request = MemberAddRequest.newBuilder()
                .addPeerURLs("http://" + name + ":1")
                .build();
        // Before a leader has applied an entry of its own term it may refuse.
        await(() -> {
            FutureReply<MemberAddResponse> answer = new FutureReply<>();
            WiredMember.leaderOf(members).requests().add(Caller.ANONYMOUS, request, answer);
            return answer.handle((added, refusal) -> refusal == null).get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        });
        // The list of a member that lags behind its leader lacks the new one, as etcd's does.
        int listed = cluster.split(",", -1).length;
        await(() -> members.get(0).member.state().membership().members().size() == listed);
        network.answers = this::page;
        Map<String, Object> settings = WiredMember.settings(name, cluster);
        settings.put("initial$_$cluster$_$state", "existing");
        members.add(WiredMember.start(new CrashableDisk(), network, settings));
    }

    private PeerResponse page(PeerRequest request) {
        EtcdServer member = members.get(0).member;
        String body = request.path().equals("/version")
                ? "{\"etcdserver\":\"3.4.23\",\"etcdcluster\":\"3.4.0\"}"
                : MembershipJson.members(member.state().membership().members());
        return new PeerResponse(
                200,
                Map.of("x-etcd-cluster-id", Long.toHexString(member.headers().clusterId())),
                body.getBytes(StandardCharsets.UTF_8));
    }

    private WiredMember follower() {
        return otherThan(WiredMember.leaderOf(members));
    }

    /** One through which the cluster can be written to, whoever leads, while that member is cut off. */
    private WiredMember otherThan(WiredMember member) {
        return members.get(members.get(0) == member ? 1 : 0);
    }

    private void startThree() throws Exception {
        for (String name : List.of("a", "b", "c")) {
            members.add(WiredMember.start(new CrashableDisk(), network, WiredMember.settings(name, CLUSTER)));
        }
        awaitReady();
    }

    private void awaitReady() throws Exception {
        for (WiredMember member : members) {
            member.ready.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
        }
    }

    private static void await(Callable<Boolean> condition) {
        Await.that("the members").until(condition);
    }
}
