package dev.quoin.backend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.MoveCanceledException;
import dev.quoin.api.backend.MoveProgress;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreFiles;
import dev.quoin.api.backend.StoreMove;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.backend.directory.StartReserve;
import dev.quoin.backend.pin.Pins;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.fixture.ForwardingDisk;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.zip.DeflaterInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What keeps old data on the disk is ended before it fills it, and only then. The quota is 100 MiB, so the share is 364 MiB. */
@Timeout(60)
class DiskShareTest extends ThreeEngines {

    private static final long MIB = 1 << 20;
    private static final long QUOTA = 100 * MIB;

    private final AtomicLong usable = new AtomicLong(1L << 40);
    private final ActiveStore active = active(
            new ForwardingDisk(new LocalDisk()) {
                @Override
                public long usableBytes(Path path) {
                    return usable.get();
                }
            },
            "");
    private StateStore store;
    private long revision;

    @BeforeEach
    void open() throws BackendException {
        active.diskSettings().set(QUOTA, false);
        store = active.open(root);
        store.checkpointBy(watcher -> {});
        growTo(40);
    }

    @AfterEach
    void close() throws BackendException {
        store.close();
    }

    /** Writes enough batches for every pin to be judged at this size of the files. */
    private void growTo(long mebibytes) throws BackendException {
        xodus.sizeOnDisk = mebibytes * MIB;
        for (int i = 0; i < Pins.SPARED_CHECKS + 2; i++) {
            batch();
        }
    }

    private void batch() throws BackendException {
        Transactions.append(store, ++revision);
        store.commit(Durability.SYNCED);
    }

    private void writeMebibytes(int mebibytes) throws BackendException {
        for (int written = 0; written < mebibytes; written += 4) {
            StoreTxn txn = store.begin();
            txn.put(Bucket.ALARM, Transactions.INDEX, new byte[(int) (4 * MIB)]);
            txn.end();
            store.commit(Durability.BUFFERED);
        }
    }

    private static void assertReadable(BackendSnapshot pinned) throws BackendException {
        assertThat(pinned.count(Bucket.KEY)).isPositive();
    }

    private static void assertEnded(BackendSnapshot pinned, String advice) {
        assertThatThrownBy(() -> pinned.count(Bucket.KEY))
                .isInstanceOf(BackendException.class)
                .hasMessageContainingAll("old data on the disk", advice);
    }

    @Test
    void aReadIsEndedWhenTheFilesExceedTheirShareAndTheEngineThenReclaims() throws Exception {
        CountDownLatch reclaimed = new CountDownLatch(1);
        xodus.onReclaim = reclaimed::countDown;
        try (BackendSnapshot pinned = store.pin();
                BackendSnapshot.Cursor cursor = pinned.scan(Bucket.KEY, new byte[0], null)) {
            growTo(364);
            assertThat(cursor.next()).isTrue();

            growTo(365);

            assertEnded(pinned, "may take only 364 MiB");
            assertThatThrownBy(cursor::next).hasMessageContaining("--quota-backend-bytes");
            assertThat(store.readFailed()).as("an ended read is no damage").isFalse();
            reclaimed.await();
        }
    }

    @Test
    void withoutAQuotaOnlyTheFreeSpaceCounts() throws Exception {
        active.diskSettings().set(-1, false);
        try (BackendSnapshot pinned = store.pin()) {
            growTo(100_000);
            assertReadable(pinned);

            usable.set(95 * MIB);
            batch();

            assertEnded(pinned, "free some space");
        }
    }

    @Test
    void aReadThatKeepsLittleIsNeverEnded() throws Exception {
        growTo(1_000);
        usable.set(0);
        try (BackendSnapshot pinned = store.pin()) {
            growTo(1_015);
            assertReadable(pinned);
        }
    }

    @Test
    void aShortReadOutlastsOneLargeBatch() throws Exception {
        try (BackendSnapshot pinned = store.pin()) {
            xodus.sizeOnDisk = 1_000 * MIB;
            batch();
            assertReadable(pinned);
        }
    }

    @Test
    void aReadCannotBuildOnWhatAnEarlierOneHasKept() throws Exception {
        growTo(360);
        try (BackendSnapshot pinned = store.pin()) {
            growTo(50);
            growTo(365);
            assertEnded(pinned, "may take only");
        }
    }

    /** The files do not grow when the engine frees as much of an earlier read as this one keeps. */
    @Test
    void theWritesDuringAReadCountOnlyWhileTheFilesExceedTheirShare() throws Exception {
        growTo(364);
        try (BackendSnapshot pinned = store.pin()) {
            writeMebibytes(20);
            assertReadable(pinned);

            growTo(365);

            assertEnded(pinned, "may take only");
        }
    }

    /** An engine such as LMDB reuses the space that an ended read has kept, and never returns it. */
    @Test
    void filesThatAnEarlierReadLeftAboveTheShareEndAReadOnlyWhenTheyGrow() throws Exception {
        growTo(365);
        try (BackendSnapshot pinned = store.pin()) {
            writeMebibytes(20);
            assertReadable(pinned);

            growTo(366);

            assertEnded(pinned, "may take only");
        }
    }

    @Test
    void aSwitchOfABusyStoreGetsRidOfFilesThatAreAboveTheShare() throws Exception {
        growTo(365);

        switchThatWaitsAfter(() -> writeMebibytes(48)).await();

        assertThat(store.engine()).isEqualTo("other");
    }

    @Test
    void theReadsOfAStartAreNeverEnded() throws Exception {
        store.close();
        store = active.open(root);
        try (BackendSnapshot pinned = store.pin()) {
            growTo(1_000);
            assertReadable(pinned);
        }
    }

    @Test
    void aTransferOfFilesIsEndedInTheMiddleOfAFile() throws Exception {
        try (BackendSnapshot pinned = store.pin()) {
            StoreFiles files = Objects.requireNonNull(pinned.files());
            assertThatThrownBy(() -> files.forEach((name, size, content) -> {
                        growTo(365);
                        content.read(ByteBuffer.allocate(1));
                        throw new AssertionError("the file is still read");
                    }))
                    .isInstanceOf(BackendException.class)
                    .hasMessageContaining("old data on the disk");
        }
    }

    @Test
    void aReadKeepsAReplacedStoreOnlyWhileTheDiskHasRoom() throws Exception {
        try (BackendSnapshot pinned = store.pin()) {
            store.defragment(Long.MAX_VALUE, pairs -> {});
            growTo(1_000);
            assertReadable(pinned);
            assertThat(Transactions.files(root)).contains("xodus-1");

            usable.set(95 * MIB);
            batch();

            Transactions.awaitFiles(root, "active", "xodus-2");
            assertEnded(pinned, "free some space");
        }
    }

    @Test
    void aCheckpointThatHasUsedHalfOfItsRoomIgnoresTheCopyRate() throws Exception {
        active.copyRate(1);
        try (BackendSnapshot pinned = store.pin()) {
            growTo(210);
            // At the copy rate this would take days.
            pinned.throttle(MIB);
            assertReadable(pinned);
        }
    }

    @Test
    void aSwitchIsCanceledWhenTheOldFilesExceedTheirShare() throws Exception {
        StoreMove move = switchThatWaitsAfter(() -> growTo(365));

        assertThatThrownBy(move::await)
                .isInstanceOf(MoveCanceledException.class)
                .hasMessageContaining("may take only 364 MiB");
        assertThat(store.engine()).isEqualTo("xodus");
        assertThat(Transactions.lastOf(store)).isEqualTo(revision);
    }

    @Test
    void aSwitchIsCanceledWhenItsQueueExceedsTheShare() throws Exception {
        growTo(350);
        StoreMove move = switchThatWaitsAfter(() -> {
            growTo(351);
            writeMebibytes(48);
        });

        assertThatThrownBy(move::await).hasMessageContaining("old data on the disk");
        Transactions.awaitFiles(root, "active", "xodus-1");
    }

    /** Starts a switch whose copier writes nothing until the store has taken these writes. */
    private StoreMove switchThatWaitsAfter(HeapEngine.Trouble writes) throws Exception {
        CompletableFuture<Boolean> copying = new CompletableFuture<>();
        CompletableFuture<Boolean> written = new CompletableFuture<>();
        other.trouble = () -> {
            StoreMove running = Objects.requireNonNull(active.current()).move();
            if (running != null && running.progress().step() == MoveProgress.Step.COPY) {
                copying.complete(true);
                written.join();
            }
        };
        StoreMove move = active.switchTo("other", null, progress -> {});
        copying.get();
        try {
            writes.beforeApply();
        } finally {
            written.complete(true);
        }
        return move;
    }

    @Test
    void theReserveGrowsWhileThereIsRoomAndOnlyAStartOnAFullDiskTakesIt() throws Exception {
        Path reserve = root.resolve("backend").resolve(StartReserve.FILE);
        usable.set(100 * MIB);
        active.diskSettings().set(QUOTA, true);
        growTo(40);
        assertThat(reserve).doesNotExist();

        usable.set(1_000 * MIB);
        for (int i = 0; i < 40; i++) {
            batch();
        }
        store.close();
        store = active.open(root);
        store.checkpointBy(watcher -> {});
        usable.set(0);
        batch();
        assertThat(reserve).hasSize(StartReserve.BYTES);
        assertTakesItsSpaceOnAnyFileSystem(Files.readAllBytes(reserve));

        store.close();
        store = active.open(root);
        assertThat(reserve).doesNotExist();
        assertThat(Transactions.lastOf(store)).isEqualTo(revision);
    }

    /** A file system may share equal blocks, and compress each record by itself. */
    private static void assertTakesItsSpaceOnAnyFileSystem(byte[] file) throws IOException {
        int block = 4_096;
        assertThat(IntStream.range(0, file.length / block)
                        .mapToObj(number -> ByteBuffer.wrap(file, number * block, block))
                        .distinct()
                        .count())
                .isEqualTo(file.length / block);
        byte[] record = Arrays.copyOfRange(file, file.length - (int) MIB, file.length);
        assertThat(new DeflaterInputStream(new ByteArrayInputStream(record)).readAllBytes().length)
                .isGreaterThanOrEqualTo(record.length);
    }
}
