package dev.quoin.server;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.Crash;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.FaultyDisk;
import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.server.apply.ConsistentIndex;
import dev.quoin.server.fixture.KeptBackend;
import dev.quoin.server.fixture.WiredPeers;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member starts on a copy that was made while it ran: first the WAL, later the backend. */
@Timeout(180)
final class LogBehindBackendTest {

    private static final String ALONE = "a=http://a:1";
    private static final String THREE = "a=http://a:1,b=http://b:1,c=http://c:1";
    private static final int PUTS = 40;
    private static final int OPERATIONS_MAX = 200;

    private final WiredPeers network = new WiredPeers(new SystemClock());
    private final List<WiredMember> members = new ArrayList<>();
    private final Map<String, KeptBackend> backends = new HashMap<>();

    @AfterEach
    void closeAll() {
        members.forEach(WiredMember::close);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.4", "3.6"})
    void aSingleVoterKeepsTheBackendsDataAndTakesWrites(String level) throws Exception {
        Map<String, Object> settings = settings("a", ALONE);
        settings.put("compatibility$_$level", level);
        CrashableDisk copy = copyWhileWriting(start(new CrashableDisk(), settings));
        WiredMember back = start(copy, settings);
        back.ready.get(60, SECONDS);
        back.putAndWait("new", "value");
        stop(back);

        backends.clear();
        WiredMember rebuilt = start(copy, settings);
        rebuilt.ready.get(60, SECONDS);
        assertThat(rebuilt.get("k19")).isEqualTo("v39");
        assertThat(rebuilt.get("new")).isEqualTo("value");
    }

    @Test
    void aCrashAtAnyStepIsFinishedByTheNextStart() throws Exception {
        Map<String, Object> settings = settings("a", ALONE);
        CrashableDisk disk = copyWhileWriting(start(new CrashableDisk(), settings));
        KeptBackend backend = backend("a");
        long applied = ConsistentIndex.read(backend.open(Path.of("/a")));
        for (int operation = 0; operation < OPERATIONS_MAX; operation++) {
            CrashableDisk copy = disk.crashed(Crash.KEEP_UNSYNCED, new Random(0));
            FaultyDisk faulty = FaultyDisk.failingFrom(copy, operation);
            try {
                OpenedDirectory.open(faulty, backend, settings).close();
            } catch (IOException e) {
                assertThat(e).hasStackTraceContaining("injected fault");
            }
            for (Crash crash : Crash.values()) {
                try (OpenedDirectory opened =
                        OpenedDirectory.open(copy.crashed(crash, new Random(operation)), backend, settings)) {
                    assertThat(opened.booted().snapshot().index()).isEqualTo(applied);
                    assertThat(opened.booted().hardState().commit()).isEqualTo(applied);
                }
            }
            if (!faulty.failed()) {
                return;
            }
        }
        throw new AssertionError("never opened");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSingleVoterWithV2KeysRefusesAndSaysWhatHelps(boolean imported) throws Exception {
        WiredMember member = start(new CrashableDisk(), settings("a", ALONE));
        member.ready.get(60, SECONDS);
        CompletableFuture<Object> applied = new CompletableFuture<>();
        member.member
                .services()
                .pipeline()
                .proposals()
                .propose(Request.newBuilder().setMethod("PUT").setPath("/1/pear"), applied::complete);
        applied.get(60, SECONDS);
        CrashableDisk copy = copyWhileWriting(member);
        if (imported) {
            StoreTxn txn = backend("a").open(Path.of("/a")).begin();
            txn.delete(Bucket.LOCAL, "v2-position".getBytes(StandardCharsets.UTF_8));
            txn.end();
        }
        assertThatThrownBy(() -> start(copy, settings("a", ALONE)))
                .hasMessageContaining("is behind the backend")
                .hasMessageContaining("keys of the v2 API")
                .hasMessageContaining("etcdutl snapshot restore");
    }

    @Test
    void aFollowerGetsTheEntriesFromTheLeader() throws Exception {
        WiredMember follower = startCluster();
        CrashableDisk copy = copyWhileWriting(follower);
        WiredMember back = start(copy, settings(follower.name, THREE));
        Await.until("the entries", () -> back.fatal.isDone() || back.ready.isDone());
        assertThat(back.fatal).isNotDone();
        back.putAndWait("new", "value");
        Await.until("the same data", () -> back.hash() == members.get(0).hash());
        Await.until(
                "no missing entries",
                () -> new MemberHealth(back.member).missingEntries().isEmpty());
    }

    @Test
    void aMajorityOfSuchCopiesElectsTheMemberThatHasTheEntries() throws Exception {
        startCluster();
        WiredMember leader = WiredMember.leaderOf(members);
        Map<String, CrashableDisk> disks = new HashMap<>();
        for (WiredMember member : members) {
            disks.put(
                    member.name,
                    member == leader ? member.disk : member.disk.crashed(Crash.KEEP_UNSYNCED, new Random(0)));
        }
        leader.putMany(PUTS);
        long applied = leader.applied();
        Await.until("the writes", () -> members.stream().allMatch(member -> member.applied() >= applied));
        List.copyOf(members).forEach(this::stop);
        for (Map.Entry<String, CrashableDisk> disk : disks.entrySet()) {
            start(disk.getValue(), settings(disk.getKey(), THREE));
        }
        for (WiredMember member : members) {
            member.ready.get(60, SECONDS);
            member.putAndWait(member.name, "value");
            assertThat(member.get(member.name)).isEqualTo("value");
        }
    }

    @Test
    void aForcedNewClusterKeepsTheBackendsDataAndTakesWrites() throws Exception {
        WiredMember follower = startCluster();
        CrashableDisk copy = copyWhileWriting(follower);
        List.copyOf(members).forEach(this::stop);
        Map<String, Object> settings = settings(follower.name, THREE);
        settings.put("force$_$new$_$cluster", true);
        WiredMember back = start(copy, settings);
        back.ready.get(60, SECONDS);
        back.putAndWait("new", "value");
        assertThat(back.get("k19")).isEqualTo("v39");
        assertThat(back.get("new")).isEqualTo("value");
    }

    /** Returns a follower. */
    private WiredMember startCluster() throws Exception {
        for (String name : List.of("a", "b", "c")) {
            start(new CrashableDisk(), settings(name, THREE));
        }
        for (WiredMember member : members) {
            member.ready.get(60, SECONDS);
        }
        return members.get(WiredMember.leaderOf(members) == members.get(0) ? 1 : 0);
    }

    /** Stops the member, and returns its disk from before the writes. */
    private CrashableDisk copyWhileWriting(WiredMember member) throws Exception {
        member.ready.get(60, SECONDS);
        member.putAndWait("early", "value");
        CrashableDisk copy = member.disk.crashed(Crash.KEEP_UNSYNCED, new Random(0));
        member.putMany(PUTS);
        stop(member);
        return copy;
    }

    private static Map<String, Object> settings(String name, String cluster) {
        Map<String, Object> settings = WiredMember.settings(name, cluster);
        settings.put("snapshot$_$count", 10_000L);
        return settings;
    }

    private KeptBackend backend(String name) {
        return backends.computeIfAbsent(name, absent -> new KeptBackend());
    }

    private WiredMember start(CrashableDisk disk, Map<String, Object> settings) throws Exception {
        WiredMember member = WiredMember.start(disk, network, backend(String.valueOf(settings.get("name"))), settings);
        members.add(member);
        return member;
    }

    private void stop(WiredMember member) {
        members.remove(member);
        member.close();
    }
}
