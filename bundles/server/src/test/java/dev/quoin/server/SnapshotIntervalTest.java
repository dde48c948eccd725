package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.itests.support.Await;
import dev.quoin.server.fixture.KeptBackend;
import dev.quoin.server.fixture.MapStore;
import dev.quoin.server.fixture.WiredPeers;
import dev.quoin.server.snapshot.SnapshotRule;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A start replays the log since the last snapshot, so it stays in proportion to the store. */
@Timeout(60)
final class SnapshotIntervalTest {
    private static final String MEBIBYTE = "x".repeat(1 << 20);

    @Test
    void aSmallStoreGetsASnapshotAfterEightMebibytes() throws Exception {
        try (WiredMember member = start()) {
            for (int i = 0; i < 7; i++) {
                member.putAndWait("k", MEBIBYTE);
            }
            assertThat(member.member.consensus().snapshots().latest()).isNull();
            for (int i = 0; i < 2; i++) {
                member.putAndWait("k", MEBIBYTE);
            }
            Await.until(
                    "a snapshot", () -> member.member.consensus().snapshots().latest() != null);
        }
    }

    @Test
    void aLargeStoreOrV2TreeKeepsTheWholeInterval() {
        assertThat(SnapshotRule.intervalBytes(1L << 30, 0)).isEqualTo(SnapshotRule.INTERVAL_BYTES_MAX);
        assertThat(SnapshotRule.intervalBytes(0, 8L << 20)).isEqualTo(SnapshotRule.INTERVAL_BYTES_MAX);
    }

    @Test
    void aLargeStoreGetsNoEarlySnapshot() throws Exception {
        try (WiredMember member = start()) {
            ((MapStore) member.member.state().store()).pretendSize(64 << 20);
            assertNoEarlySnapshot(member);
        }
    }

    @Test
    void aLargeV2TreeGetsNoEarlySnapshot() throws Exception {
        try (WiredMember member = start()) {
            setInV2(member, "/1/large", MEBIBYTE.repeat(4), 1);
            // These push the large value out of the history.
            setInV2(member, "/1/small", "v", 1_000);
            assertNoEarlySnapshot(member);
        }
    }

    @Test
    void aLargeV2HistoryGetsNoEarlySnapshot() throws Exception {
        try (WiredMember member = start()) {
            setInV2(member, "/1/k", MEBIBYTE, 4);
            assertNoEarlySnapshot(member);
        }
    }

    private static WiredMember start() throws Exception {
        WiredMember member = WiredMember.start(
                new CrashableDisk(),
                new WiredPeers(new SystemClock()),
                new KeptBackend(),
                WiredMember.settings("a", "a=http://a:1"));
        member.ready.get(30, TimeUnit.SECONDS);
        return member;
    }

    private static void setInV2(WiredMember member, String path, String value, int times) throws Exception {
        for (int i = 0; i < times; i++) {
            member.member.state().tree().set(path, false, value, 0, false);
        }
    }

    private static void assertNoEarlySnapshot(WiredMember member) throws Exception {
        for (int i = 0; i < 10; i++) {
            member.putAndWait("k", MEBIBYTE);
        }
        // Closing waits for a snapshot that has begun.
        member.member.consensus().snapshots().close();
        assertThat(member.member.consensus().snapshots().latest()).isNull();
    }
}
