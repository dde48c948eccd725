package dev.quoin.encryption;

import static dev.quoin.encryption.Contents.buffer;
import static dev.quoin.encryption.Contents.read;
import static dev.quoin.encryption.Contents.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.storage.RefusedException;
import dev.quoin.api.wal.DamagedLogException;
import dev.quoin.api.wal.SalvagedLog;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.api.wal.WriteAheadLogs;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.Crash;
import dev.quoin.env.fixture.CrashableDisk;
import dev.quoin.env.fixture.FaultyDisk;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import dev.quoin.wal.SegmentedLogs;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** What the contract suites cannot know to ask of an encrypted file. */
class EncryptedFileTest {

    private static final Path ROOT = Path.of("/");
    private static final Path FILE = ROOT.resolve("file");
    private static final Path LOG = ROOT.resolve("wal");
    private static final Path SEGMENT = LOG.resolve("0000000000000000-0000000000000000.wal");
    private static final String SECRET = "the secret ";

    private final Random random = new Random(1);
    private final CrashableDisk stored = new CrashableDisk();
    private final Disk disk = encrypted(stored);

    private static Disk encrypted(Disk below) {
        return new EncryptedDisk(below, FixedKeys.FIRST);
    }

    private static WriteAheadLogs logs(Disk below, long segmentBytes) {
        return new SegmentedLogs(encrypted(below), new SystemClock(), Runnable::run, segmentBytes);
    }

    private static Entry entry(long index, int bytes) {
        return new Entry(EntryType.NORMAL, 1, index, Contents.bytes("e".repeat(bytes)));
    }

    private static void save(WriteAheadLog log, Entry entry) throws IOException {
        log.save(new HardState(1, 1, entry.index()), List.of(entry));
    }

    private static List<Entry> entries(Disk below) throws IOException {
        try (WriteAheadLog log = logs(below, 8192).open(LOG, SnapshotMark.NONE)) {
            return log.takeContent().entries();
        }
    }

    private CrashableDisk copy() {
        return stored.crashed(Crash.KEEP_UNSYNCED, random);
    }

    @Test
    void filesKeepTheirKeyAndNewOnesGetTheCurrentKey() throws IOException {
        Path plain = write(stored, ROOT.resolve("plain"), SECRET);
        Path first = write(disk, ROOT.resolve("first"), SECRET);
        Path second = write(new EncryptedDisk(stored, FixedKeys.BOTH), ROOT.resolve("second"), SECRET);
        Disk off = new EncryptedDisk(stored, FixedKeys.OFF);
        Path plainAgain = write(off, ROOT.resolve("plain-again"), SECRET);

        for (Path file : List.of(plain, first, second, plainAgain)) {
            assertThat(read(off, file)).isEqualTo(SECRET);
        }
        assertThat(read(stored, first)).doesNotContain(SECRET).contains("k1");
        assertThat(read(stored, second)).doesNotContain(SECRET).contains("k2");
        assertThat(read(stored, plainAgain)).isEqualTo(SECRET);
    }

    @Test
    void aFileThatACrashHasLeftEmptyIsEncryptedWhenItIsWritten() throws IOException {
        stored.create(FILE).close();
        try (DiskFile file = disk.open(FILE)) {
            file.write(buffer(SECRET), 0);
        }
        assertThat(read(stored, FILE)).doesNotContain(SECRET);
        assertThat(read(disk, FILE)).isEqualTo(SECRET);
    }

    @Test
    void aWrongOrMissingKeyIsNamedAndIsNoDamage() throws IOException {
        Path segment = write(disk, ROOT.resolve("any.wal"), SECRET);
        byte[] before = stored.bytes(segment);

        assertThatThrownBy(() -> new EncryptedDisk(stored, FixedKeys.SECOND).open(segment))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("key k1, which is missing");
        assertThatThrownBy(() -> new EncryptedDisk(stored, FixedKeys.WRONG_FIRST).open(segment))
                .isInstanceOf(RefusedException.class)
                .hasMessageContaining("key k1, but the given key of that name is a different one");
        assertThat(stored.bytes(segment)).isEqualTo(before);
    }

    /** Equal content under an equal key stream would give equal bytes. */
    @Test
    void noKeyStreamIsUsedTwiceWhenTheEndIsWrittenAgainAfterCrashes() throws IOException {
        write(disk, FILE, "head");
        stored.syncDirectory(ROOT);
        Set<ByteBuffer> encrypted = new HashSet<>();
        int rounds = 20;
        for (int round = 0; round < rounds; round++) {
            CrashableDisk restarted = stored.crashed(Crash.LOSE_UNSYNCED, random);
            try (DiskFile file = encrypted(restarted).open(FILE)) {
                for (int again = 0; again < 2; again++) {
                    file.write(buffer("x".repeat(16)), 4);
                    byte[] bytes = restarted.bytes(FILE);
                    encrypted.add(ByteBuffer.wrap(bytes, bytes.length - 32, 16));
                    file.truncate(4);
                }
            }
        }
        assertThat(encrypted).hasSize(2 * rounds);
    }

    @Test
    void aCipherTakesANewSaltWhenItHasUsedOneUp() {
        DataKey key = DataKey.random();
        RecordCipher writer = new RecordCipher(key, 3);
        Set<ByteBuffer> salts = new HashSet<>();
        Set<ByteBuffer> streams = new HashSet<>();
        for (int i = 0; i < 9; i++) {
            byte[] record = new byte[16 + RecordCipher.OVERHEAD];
            writer.encrypt(new byte[0], new byte[16], 16, record, 0);
            salts.add(ByteBuffer.wrap(record, 0, 12));
            streams.add(ByteBuffer.wrap(record, 16, 16));
            assertThat(new RecordCipher(key).decrypt(new byte[0], record, 0, record.length, new byte[16]))
                    .isTrue();
        }
        assertThat(salts).hasSize(3);
        assertThat(streams).hasSize(9);
    }

    @Test
    void aSmallSaveCostsOneWriteAndOneSync() throws IOException {
        FaultyDisk counting = FaultyDisk.counting(stored);
        try (WriteAheadLog log = logs(counting, 1 << 20).create(LOG, new byte[1])) {
            save(log, entry(1, 100));
            long before = counting.operations();
            for (int index = 2; index <= 101; index++) {
                save(log, entry(index, 100));
            }
            assertThat(counting.operations() - before).isEqualTo(2 * 100);
        }
    }

    @Test
    void openingALogDoesNotStoreItsEndASecondTime() throws IOException {
        try (WriteAheadLog log = logs(stored, 8192).create(LOG, new byte[1])) {
            save(log, entry(1, 4000));
        }
        int before = storedBytes(SEGMENT);
        entries(stored);
        assertThat(storedBytes(SEGMENT) - before).isLessThan(4 * Frame.OVERHEAD);
    }

    private int storedBytes(Path file) {
        byte[] bytes = stored.bytes(file);
        return IntStream.range(0, bytes.length).filter(i -> bytes[i] != 0).max().orElseThrow() + 1;
    }

    @Test
    void aTornSaveOfManyFramesIsCutOff() throws IOException {
        Entry first = entry(1, 100);
        try (WriteAheadLog log = logs(stored, 1 << 20).create(LOG, new byte[1])) {
            save(log, first);
            int synced = storedBytes(SEGMENT);
            save(log, entry(2, 3 * Frame.CONTENT_BYTES_MAX + 1));
            for (int sector = synced / 512 + 1; sector < storedBytes(SEGMENT) / 512 - 1; sector += 7) {
                CrashableDisk torn = copy();
                torn.overwrite(SEGMENT, sector * 512L, new byte[512]);
                assertThat(entries(torn)).as("sector %d", sector).containsExactly(first);
            }
        }
    }

    @Test
    void aFlippedBitOrALostSectorOfALogGivesTheSameEntriesOrIsReportedAsDamage() throws IOException {
        List<Entry> entries = new ArrayList<>();
        try (WriteAheadLog log = logs(stored, 8192).create(LOG, new byte[1])) {
            for (int index = 1; index <= 6; index++) {
                entries.add(entry(index, 200));
                save(log, entries.get(index - 1));
            }
        }
        int length = storedBytes(SEGMENT);
        int reported = 0;
        for (int at = 0; at < length; at += 5) {
            CrashableDisk damaged = copy();
            damaged.flipBit(SEGMENT, at, at % 8);
            reported += isReported(damaged, entries) ? 1 : 0;
        }
        assertThat(reported).isGreaterThan(length / 5 * 9 / 10);
        for (int at = 0; at + 512 + Frame.OVERHEAD < length; at += 512) {
            CrashableDisk damaged = copy();
            damaged.overwrite(SEGMENT, at, new byte[512]);
            assertThat(isReported(damaged, entries)).as("the sector at %d", at).isTrue();
        }
    }

    @Test
    void aRepairSkipsADamagedSaveOnlyIfAnEntryFollowsIt() throws IOException {
        List<Entry> entries =
                IntStream.rangeClosed(1, 4).mapToObj(index -> entry(index, 200)).toList();
        List<Integer> ends = new ArrayList<>();
        try (WriteAheadLog log = logs(stored, 8192).create(LOG, new byte[1])) {
            for (Entry entry : entries) {
                save(log, entry);
                ends.add(storedBytes(SEGMENT));
            }
            log.save(new HardState(2, 2, 4), List.of());
        }
        for (int at = ends.get(0) + 8; at < ends.get(1) - 8; at += 3) {
            CrashableDisk damaged = copy();
            damaged.flipBit(SEGMENT, at, at % 8);
            SalvagedLog found = logs(damaged, 8192).salvage(LOG, SnapshotMark.NONE);
            assertThat(found.entries()).containsExactly(entries.get(0), entries.get(2), entries.get(3));
            assertThat(found.wholeFrom()).isEqualTo(3);
            assertThat(found.end().index()).isEqualTo(4);
        }
        stored.flipBit(SEGMENT, ends.get(3) - 100L, 0);
        assertThatThrownBy(() -> logs(stored, 8192).salvage(LOG, SnapshotMark.NONE))
                .hasMessageContaining("no entry follows");
    }

    private static boolean isReported(Disk damaged, List<Entry> entries) throws IOException {
        try {
            assertThat(entries(damaged)).isEqualTo(entries);
            return false;
        } catch (DamagedLogException e) {
            return true;
        }
    }

    @Test
    void anyFlippedBitOfAnotherFileFailsItsRead() throws IOException {
        write(disk, FILE, SECRET);
        stored.syncDirectory(ROOT);
        for (int at = 0; at < stored.bytes(FILE).length; at++) {
            CrashableDisk damaged = copy();
            damaged.flipBit(FILE, at, at % 8);
            assertThatThrownBy(() -> read(encrypted(damaged), FILE), "byte %d", at)
                    .isInstanceOf(DamagedFileException.class);
        }
    }

    @Test
    void aFrameIsAuthenticOnlyAtItsPlaceInItsFile() throws IOException {
        int frame = Frame.CONTENT_BYTES_MAX + Frame.OVERHEAD;
        String content = "a".repeat(2 * Frame.CONTENT_BYTES_MAX);
        byte[] own = stored.bytes(write(disk, FILE, content));
        byte[] foreign = stored.bytes(write(disk, ROOT.resolve("other"), content));
        stored.syncDirectory(ROOT);
        int record = Header.BYTES + Frame.HEAD_BYTES;

        for (byte[] moved : List.of(
                Arrays.copyOfRange(own, record + frame, Header.BYTES + 2 * frame),
                Arrays.copyOfRange(foreign, record, Header.BYTES + frame))) {
            CrashableDisk changed = copy();
            changed.overwrite(FILE, record, moved);
            assertThatThrownBy(() -> read(encrypted(changed), FILE)).isInstanceOf(DamagedFileException.class);
        }
    }

    /** A file that is cut short reads as after a crash. */
    @Seeded(count = 100)
    void damagedFramesGiveAPrefixOfTheContentOrAnError(long seed) throws IOException {
        disk.delete(FILE);
        try (DiskFile file = disk.create(FILE)) {
            for (int i = 0; i < 3; i++) {
                file.write(buffer(SECRET), (long) i * SECRET.length());
                file.sync();
            }
        }
        byte[] valid = stored.bytes(FILE);
        byte[] frames = Fuzz.mutate(new Random(seed), Arrays.copyOfRange(valid, Header.BYTES, valid.length));
        try (DiskFile file = stored.open(FILE)) {
            file.truncate(Header.BYTES);
            file.write(ByteBuffer.wrap(frames), Header.BYTES);
        }
        Fuzz.accepts(
                frames,
                DamagedFileException.class,
                unused -> assertThat(SECRET.repeat(3)).startsWith(read(disk, FILE)));
    }
}
