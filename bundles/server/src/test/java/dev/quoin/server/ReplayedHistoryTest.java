package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.StateStore;
import dev.quoin.api.server.Caller;
import dev.quoin.backend.MemoryBackends;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.CompactionResponse;
import dev.quoin.server.fixture.FutureReply;
import dev.quoin.server.fixture.WiredPeers;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A member on the engine {@code memory} replays its whole log at a start, as a new member replays the leader's. */
@Timeout(120)
class ReplayedHistoryTest {
    private static final long QUOTA_BYTES = 1_000_000;
    private static final String VALUE = "v".repeat(100_000);

    private final CrashableDisk disk = new CrashableDisk();
    private final RecordingMeters meters = new RecordingMeters();

    @Test
    void aStoreThatWasOnceFullHasRoomAfterItsReplay() throws Exception {
        try (WiredMember member = start(-1)) {
            write(member, 15);
            compact(member);
        }
        try (WiredMember member = start(QUOTA_BYTES)) {
            member.putAndWait("pear", VALUE);
            StateStore store = member.member.state().store();
            Await.until("the defragmentation", () -> store.totalSize() < QUOTA_BYTES / 2);
            assertThat(member.member.state().alarms().raised(AlarmType.NOSPACE)).isFalse();
            awaitTheQuota(member);
        }
    }

    @Test
    void aStoreThatIsStillFullRefusesWritesAfterItsReplay() throws Exception {
        try (WiredMember member = start(-1)) {
            write(member, 15);
        }
        try (WiredMember member = start(QUOTA_BYTES)) {
            Await.until("the batch", () -> member.member.state().store().totalSize() > QUOTA_BYTES);
            assertThat(takesWrite(member)).isFalse();
        }
    }

    @Test
    void freeSpaceFarFromTheQuotaIsNoReasonToDefragment() throws Exception {
        try (WiredMember member = start(-1)) {
            write(member, 15);
            compact(member);
        }
        try (WiredMember member = start(3 * QUOTA_BYTES)) {
            awaitTheQuota(member);
            assertThat(meters.observed).isNotEmpty().noneMatch(name -> name.contains("defrag"));
        }
    }

    private WiredMember start(long quotaBytes) throws Exception {
        Map<String, Object> settings = WiredMember.settings("a", "a=http://a:1");
        settings.put("quota$_$backend$_$bytes", quotaBytes);
        WiredMember member =
                WiredMember.start(disk, new WiredPeers(new SystemClock()), MemoryBackends.on(disk, meters), settings);
        member.ready.get(60, TimeUnit.SECONDS);
        return member;
    }

    private static void write(WiredMember member, int times) throws Exception {
        for (int i = 0; i < times; i++) {
            member.putAndWait("pear", VALUE);
        }
    }

    private static void compact(WiredMember member) throws Exception {
        CompactionRequest request = CompactionRequest.newBuilder()
                .setRevision(member.member.state().keyValues().revision())
                .setPhysical(true)
                .build();
        FutureReply<CompactionResponse> reply = new FutureReply<>();
        member.requests().compact(Caller.ANONYMOUS, request, reply);
        reply.get(60, TimeUnit.SECONDS);
    }

    private static void awaitTheQuota(WiredMember member) {
        Await.until("the full store", () -> !takesWrite(member));
    }

    private static boolean takesWrite(WiredMember member) throws Exception {
        return member.put("pear", VALUE)
                .handle((revision, failure) -> failure == null)
                .get(60, TimeUnit.SECONDS);
    }
}
