package dev.quoin.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.env.DiskFile;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.itests.support.Await;
import dev.quoin.server.config.DataDirectory;
import dev.quoin.server.fixture.FlippedBits;
import dev.quoin.server.fixture.KeptBackend;
import dev.quoin.server.fixture.WiredPeers;
import dev.quoin.server.snapshot.Checkpoints;
import dev.quoin.snapshot.BboltImages;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member whose backend is lost at every start, with a log that reaches back to its first entry. */
@Timeout(60)
final class DamagedCheckpointTest {

    private static final Path SNAP = Path.of("/a/member/snap");
    private static final Path BEFORE_FIRST_SNAPSHOT = SNAP.resolve("0000000000000000.checkpoint");
    private static final String FIRST = "the first value";
    private static final int SNAPSHOT_COUNT = 60;

    private final CrashableDisk disk = new CrashableDisk();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCheckpointWithAFlippedBitIsSetAside(boolean withoutStateFile) throws Exception {
        Path checkpoint = writeCheckpoint();
        FlippedBits.inValue(disk, checkpoint, FIRST);
        if (withoutStateFile) {
            disk.delete(SNAP.resolve("state"));
        }
        assertThat(firstValue()).isEqualTo(FIRST);
        assertThat(disk.list(SNAP)).contains(checkpoint.getFileName() + ".broken");
    }

    @Test
    void aCheckpointOfAnEarlierReleaseHasNoChecksumAndIsLoaded() throws Exception {
        Path checkpoint = writeCheckpoint();
        try (DiskFile file = disk.open(checkpoint)) {
            file.truncate(file.size() / 4096 * 4096);
        }
        assertThat(firstValue()).isEqualTo(FIRST);
        assertThat(disk.list(SNAP)).noneMatch(name -> name.endsWith(".broken"));
    }

    /** An earlier release hard-linked etcd's db, which may be a saved snapshot that etcd has changed since. */
    @Test
    void aCheckpointOfAnEarlierReleaseWithAnOutdatedChecksumIsLoaded() throws Exception {
        writeDatabaseWith(FIRST, BEFORE_FIRST_SNAPSHOT.getFileName().toString());
        try (DiskFile file = disk.open(BEFORE_FIRST_SNAPSHOT)) {
            file.write(ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest()), file.size());
            commitEmptyTransaction(file);
        }
        disk.delete(SNAP.resolve("state"));
        for (int start = 0; start < 2; start++) {
            assertThat(firstValue()).isEqualTo(FIRST);
        }
    }

    @Test
    void theLogDoesNotSilentlyReplaceADamagedCheckpointOfIndexZero() throws Exception {
        writeDatabaseWith(FIRST, "db");
        assertThat(firstValue()).isEqualTo(FIRST);
        FlippedBits.inValue(disk, BEFORE_FIRST_SNAPSHOT, FIRST);
        for (int start = 0; start < 2; start++) {
            assertThatThrownBy(this::firstValue)
                    .hasMessageContaining("does not match the SHA-256")
                    .hasMessageContaining("move the file away");
        }
        disk.delete(BEFORE_FIRST_SNAPSHOT);
        assertThat(firstValue()).isEqualTo("in the log");
    }

    @Test
    void aDatabaseFetchedBeforeTheFirstSnapshotBecomesACheckpoint() throws Exception {
        writeDatabaseWith(FIRST, "rebuild.db");
        assertThat(firstValue()).isEqualTo(FIRST);
        assertThat(firstValue()).as("after the backend is lost").isEqualTo(FIRST);
    }

    /** Does what bbolt does: it writes transaction 2 into the first meta page, with a new FNV-1a checksum. */
    private static void commitEmptyTransaction(DiskFile file) throws Exception {
        ByteBuffer meta = ByteBuffer.allocate(64).order(ByteOrder.LITTLE_ENDIAN);
        file.read(meta, 16);
        meta.putLong(48, 2);
        long checksum = 0xcbf29ce484222325L;
        for (int i = 0; i < 56; i++) {
            checksum = (checksum ^ (meta.get(i) & 0xff)) * 0x100000001b3L;
        }
        file.write(meta.putLong(56, checksum).rewind(), 16);
    }

    private Path writeCheckpoint() throws Exception {
        KeptBackend backend = new KeptBackend();
        long index;
        try (WiredMember member = start(disk, backend)) {
            member.putAndWait("first", FIRST);
            member.putMany(SNAPSHOT_COUNT);
            Await.until(
                    "a snapshot", () -> member.member.consensus().snapshots().latest() != null);
            index = member.member.consensus().snapshots().latest().index();
        }
        DataDirectory directory = DataDirectory.of(Path.of("/a"), "");
        try (BackendSnapshot pinned = backend.open(SNAP).pin()) {
            new Checkpoints(directory, disk, new BboltImages(disk)).write(index, pinned);
        }
        return directory.checkpoint(index);
    }

    /** Leaves a log without a snapshot, and a database at the same index that holds what no entry does. */
    private void writeDatabaseWith(String value, String name) throws Exception {
        try (WiredMember member = start(disk, new KeptBackend())) {
            member.putAndWait("first", "in the log");
        }
        KeptBackend other = new KeptBackend();
        try (WiredMember member = start(new CrashableDisk(), other)) {
            member.putAndWait("first", value);
        }
        try (BackendSnapshot pinned = other.open(SNAP).pin();
                DiskFile target = disk.create(SNAP.resolve(name))) {
            new BboltImages(disk).prepare(pinned).writeTo(target.appender(), bytes -> {});
        }
    }

    private String firstValue() throws Exception {
        try (WiredMember member = start(disk, new KeptBackend())) {
            return member.get("first");
        }
    }

    private static WiredMember start(CrashableDisk on, KeptBackend backend) throws Exception {
        Map<String, Object> settings = WiredMember.settings("a", "a=http://a:1");
        settings.put("snapshot$_$count", (long) SNAPSHOT_COUNT);
        WiredMember member = WiredMember.start(on, new WiredPeers(new SystemClock()), backend, settings);
        member.ready.get(30, TimeUnit.SECONDS);
        return member;
    }
}
