package dev.quoin.backend;

import static dev.quoin.backend.Transactions.revision;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.MoveRefusedException;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreMove;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.env.LocalDisk;
import dev.quoin.env.fixture.ForwardingDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Defragmentation of a store of 4 MiB on a disk with little room. */
@Timeout(60)
class NearlyFullDiskTest extends ThreeEngines {
    private static final int MIB = 1 << 20;
    private static final int REVISIONS = 64;

    private final AtomicLong usable = new AtomicLong();
    private final ActiveStore active = active(
            new ForwardingDisk(new LocalDisk()) {
                @Override
                public long usableBytes(Path path) {
                    return usable.get();
                }
            },
            "");
    private StateStore store;

    @BeforeEach
    void fill() throws BackendException {
        store = active.open(root);
        store.checkpointBy(watcher -> {});
        StoreTxn txn = store.begin();
        for (int main = 1; main <= REVISIONS; main++) {
            txn.append(Bucket.KEY, revision(main), new byte[4 * MIB / REVISIONS]);
        }
        txn.end();
        store.commit(Durability.SYNCED);
    }

    @AfterEach
    void close() throws BackendException {
        store.close();
    }

    @Test
    void needsLittleMoreThanTheCopy() throws Exception {
        usable.set(4 * MIB + MIB / 2);
        xodus.trouble = () -> usable.addAndGet(-4 * MIB / REVISIONS);
        store.defragment(Long.MAX_VALUE, pairs -> {});
        Transactions.awaitFiles(root, "active", "xodus-2");
    }

    @Test
    void isRefusedIfTheRecordsAloneDoNotFit() {
        usable.set(3 * MIB);
        assertThatThrownBy(() -> store.defragment(Long.MAX_VALUE, pairs -> {}))
                .isInstanceOf(MoveRefusedException.class)
                .hasMessageContaining("needs at least 5 MiB, but the disk has only 3 MiB");
    }

    @Test
    void needsNoRoomForWhatAPendingCompactionDeletes() throws Exception {
        usable.set(MIB);
        StoreTxn txn = store.begin();
        txn.put(Bucket.META, "scheduledCompactRev".getBytes(UTF_8), revision(REVISIONS));
        txn.end();
        StoreMove defragmentation = new BackendOperations(offer, active, () -> "").defragment(progress -> {});
        txn = store.begin();
        for (int main = 1; main < REVISIONS; main++) {
            txn.delete(Bucket.KEY, revision(main));
        }
        txn.put(Bucket.META, "finishedCompactRev".getBytes(UTF_8), revision(REVISIONS));
        txn.end();
        defragmentation.await();
        assertThat(store.totalSize()).isLessThan(MIB);
    }

    @Test
    void waitsForTheSpaceThatTheEngineReturns() throws Exception {
        usable.set(MIB);
        xodus.sizeOnDisk = 20 * MIB;
        xodus.onReclaim = () -> usable.set(17 * MIB);
        Transactions.put(store, "the size is read with each batch");
        store.defragment(Long.MAX_VALUE, pairs -> {});
        Transactions.awaitFiles(root, "active", "xodus-2");
    }

    @Test
    void theEngineReclaimsOnlyWhenItHasTheDeletions() throws Exception {
        CompletableFuture<Long> records = new CompletableFuture<>();
        xodus.onReclaim = () ->
                records.complete(xodus.stored(root.resolve("backend/xodus-1")).count(Bucket.KEY));
        StoreTxn txn = store.begin();
        txn.delete(Bucket.KEY, revision(1));
        txn.end();
        store.reclaim();
        assertThatThrownBy(() -> records.get(50, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        store.commit(Durability.BUFFERED);
        assertThat(records.get()).isEqualTo(REVISIONS - 1);
    }

    @Test
    void aCopyThatOutgrowsTheDiskEndsBeforeItIsFull() throws Exception {
        usable.set(5 * MIB);
        xodus.trouble = () -> usable.addAndGet(-8 * MIB / REVISIONS);
        assertFailsAlone();
        assertThat(usable).hasPositiveValue();
    }

    @Test
    void aCopyThatCanNeitherBeWrittenNorClosedIsRemoved() throws Exception {
        usable.set(5 * MIB);
        xodus.closeFails = true;
        xodus.trouble = () -> {
            throw new NoSpaceException("no space left", new IOException());
        };
        assertFailsAlone();
    }

    private void assertFailsAlone() throws Exception {
        assertThatThrownBy(() -> store.defragment(Long.MAX_VALUE, pairs -> {})).isInstanceOf(NoSpaceException.class);
        assertThat(Transactions.files(root)).containsExactly("active", "xodus-1");
        xodus.closeFails = false;
        xodus.trouble = () -> {};
        Transactions.put(store, "still served");
        store.commit(Durability.SYNCED);
        assertThat(store.failure()).isNull();
    }
}
