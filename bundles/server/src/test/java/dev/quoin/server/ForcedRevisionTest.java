package dev.quoin.server;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.env.Disk;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.backend.MemoryBackends;
import dev.quoin.common.datadir.RestartRevision;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.Crash;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.FaultyDisk;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.fixture.KeptBackend;
import dev.quoin.server.fixture.WiredPeers;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The member a of three has a v3 key and a v2 key. It has stopped, and the others have gone on before they were lost. */
@Timeout(180)
final class ForcedRevisionTest {
    private static final String THREE = "a=http://a:1,b=http://b:1,c=http://c:1";
    private static final Path SNAP = Path.of("/a/member/snap");
    private static final ByteString PEAR = ByteString.copyFromUtf8("pear");
    private static final int OPERATIONS_MAX = 500;

    private static CrashableDisk survivor;
    private static long lastOfLost;

    @BeforeAll
    static void loseTheQuorum() throws Exception {
        WiredPeers network = new WiredPeers(new SystemClock());
        survivor = new CrashableDisk();
        List<WiredMember> members = new ArrayList<>();
        try {
            for (String name : List.of("a", "b", "c")) {
                CrashableDisk disk = members.isEmpty() ? survivor : new CrashableDisk();
                members.add(WiredMember.start(disk, network, WiredMember.settings(name, THREE)));
            }
            WiredMember a = members.get(0);
            a.ready.get(60, SECONDS);
            CompletableFuture<Object> applied = new CompletableFuture<>();
            Request v2 =
                    Request.newBuilder().setMethod("PUT").setPath("/1/plum").build();
            a.member.services().pipeline().proposals().propose(v2.toBuilder(), applied::complete);
            applied.get(60, SECONDS);
            a.putAndWait("pear", "saved");
            members.remove(0).close();
            lastOfLost = WiredMember.leaderOf(members).putAndWait("pear", "lost");
        } finally {
            members.forEach(WiredMember::close);
        }
    }

    private static Map<String, Object> settings(boolean force) {
        Map<String, Object> settings = new HashMap<>(WiredMember.settings("a", THREE));
        settings.put("force$_$new$_$cluster", force);
        return settings;
    }

    private static CrashableDisk copy() {
        return survivor.crashed(Crash.KEEP_UNSYNCED, new Random(0));
    }

    /** Starts the member on the engine {@code memory}, and returns the revision of a put. */
    private static long put(CrashableDisk disk, boolean force) throws Exception {
        try (WiredMember member = WiredMember.start(disk, new WiredPeers(new SystemClock()), settings(force))) {
            member.ready.get(60, SECONDS);
            assertThat(member.get("pear")).isEqualTo("saved");
            return member.putAndWait("fig", "new");
        }
    }

    private static EtcdServer open(Disk disk, ActiveBackend backend, boolean force) throws IOException, BootException {
        MemberEvents.Observer observer = new MemberEvents.Observer() {
            @Override
            public void ready() {}

            @Override
            public void fatal(Throwable cause) {}
        };
        return ServerLifecycle.open(
                Flags.options(settings(force)),
                WiredMember.dependencies(disk, new WiredPeers(new SystemClock()), backend, Meters.NONE),
                observer,
                () -> false,
                null);
    }

    @Test
    void aForceRaisesTheRevisionOnceAndAboveThatOfAnEarlierForceOfTheSameData() throws Exception {
        CrashableDisk disk = copy();
        long first = put(disk, true);
        assertThat(first).isGreaterThan(lastOfLost);
        assertThat(put(disk, true)).isEqualTo(first + 1);
        assertThat(put(disk, false)).isEqualTo(first + 2);
        assertThat(put(copy(), true)).isGreaterThan(first + 2);
    }

    @Test
    void theLogAloneDoesNotBringTheOldRevisionsBack() throws Exception {
        CrashableDisk disk = copy();
        put(disk, true);
        for (String name : disk.list(SNAP)) {
            if (name.endsWith(".checkpoint")) {
                disk.delete(SNAP.resolve(name));
            }
        }
        assertThatThrownBy(() -> put(disk, false)).hasMessageContaining("cannot rebuild the backend");
    }

    /** The next start has the flag or not. Without it, the member is either as it was or completely forced. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCrashAtAnyStepIsFinishedByTheNextStart(boolean durable) throws Exception {
        for (int operation = 0; operation < OPERATIONS_MAX; operation++) {
            CrashableDisk disk = copy();
            FaultyDisk faulty = FaultyDisk.failingFrom(disk, operation);
            ActiveBackend kept = new KeptBackend();
            try {
                open(faulty, durable ? kept : MemoryBackends.on(faulty), true).close();
            } catch (IOException e) {
                assertThat(e).hasStackTraceContaining("injected fault");
            }
            List<Crash> crashes = List.of(Crash.values());
            Crash crash = crashes.get(operation % crashes.size());
            CrashableDisk after = disk.crashed(crash, new Random(operation));
            boolean force = operation % 2 == 0;
            long revision;
            try (EtcdServer member = open(after, durable ? kept : MemoryBackends.on(after), force)) {
                revision = member.state().keyValues().revision();
                if (revision > RestartRevision.STEP) {
                    assertThat(member.state().keyValues().compactRevision()).isEqualTo(revision);
                    assertThat(member.state()
                                    .keyValues()
                                    .range(PEAR, null, 0, 0, RangeContent.COUNT)
                                    .count())
                            .isOne();
                    assertThat(member.state().tree().peek("/1/plum")).isNotNull();
                    assertThat(member.state().membership().members()).hasSize(1);
                }
            }
            assertThat(after.exists(SNAP.resolve("forced"))).isFalse();
            if (revision <= RestartRevision.STEP) {
                assertThat(force).as("operation %d", operation).isFalse();
                assertThatThrownBy(() -> OpenedDirectory.open(after, MemoryBackends.on(after), settings(false)))
                        .hasMessageContaining("the cluster has several members");
            }
            if (!faulty.failed()) {
                return;
            }
        }
        throw new AssertionError("never opened");
    }
}
