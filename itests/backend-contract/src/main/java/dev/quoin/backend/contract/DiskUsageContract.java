package dev.quoin.backend.contract;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.backend.OfflineBackend;
import dev.quoin.env.LocalDisk;
import java.io.File;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that an engine's files stay below twice the size in use plus 64 MiB while keys are rewritten and compacted,
 * without defragmentation. Extend this class for a durable engine that reclaims space automatically.
 */
@Timeout(600)
public abstract class DiskUsageContract {

    private static final long MIB = 1 << 20;
    private static final double FACTOR = 2;
    private static final long FIXED_BYTES = 64 * MIB;

    /** As etcd's {@code --compaction-batch-limit}. */
    private static final int DELETES_PER_TXN = 1_000;

    /** The temporary directory of the current test, which JUnit deletes afterwards. */
    @TempDir
    protected Path root;

    private final Random random = new Random(1);
    private final List<Long> outdated = new ArrayList<>();
    private long[] newest = {};
    private int valueBytes;
    private long lastRevision;

    /** Returns the factory of the engine under test. */
    protected abstract BackendFactory factory();

    /**
     * Returns the permitted ratio of file size to size in use while 1.5 MB values are rewritten at full speed. Override
     * it if the engine documents a higher ratio for that load.
     */
    protected double factorWithLargeValues() {
        return FACTOR;
    }

    @Test
    void staysWithinTheBound() throws BackendException {
        rewrite(48 * MIB, 4_000, 15, FACTOR);
    }

    @Test
    @Tag("long")
    void staysWithinTheBoundWithMuchData() throws BackendException {
        rewrite(160 * MIB, 2_000, 10, FACTOR);
    }

    @Test
    @Tag("long")
    void staysWithinTheBoundWithSmallValues() throws BackendException {
        rewrite(48 * MIB, 200, 10, FACTOR);
    }

    @Test
    @Tag("long")
    void staysWithinTheBoundWithLargeValues() throws BackendException {
        rewrite(128 * MIB, 1_500_000, 10, factorWithLargeValues());
    }

    /** Writes three times the live data to keys at random, and compacts whenever the history is so many per cent of it. */
    private void rewrite(long liveBytes, int bytes, int historyPercent, double factor) throws BackendException {
        try (StateStore store = open(liveBytes, bytes)) {
            long inUse = store.sizeInUse();
            int writes = newest.length * historyPercent / 100;
            long worst = 0;
            for (int round = 0; round < 300 / historyPercent; round++) {
                for (int i = 0; i < writes; i++) {
                    write(store, random.nextInt(newest.length));
                }
                compact(store);
                assertThat(store.sizeInUse()).isEqualTo(inUse);
                assertThat(store.totalSize()).isEqualTo(inUse / newest.length * (newest.length + writes));
                worst = Math.max(worst, bytesOnDisk(root.toFile()));
            }
            assertThat(worst).isLessThan((long) (factor * inUse) + FIXED_BYTES);
        }
    }

    private StateStore open(long liveBytes, int bytes) throws BackendException {
        StateStore store =
                OfflineBackend.of(new LocalDisk(), List.of(factory())).open(root);
        valueBytes = bytes;
        newest = new long[(int) (liveBytes / bytes)];
        for (int key = 0; key < newest.length; key++) {
            write(store, key);
        }
        outdated.clear();
        store.commit(Durability.BUFFERED);
        return store;
    }

    private void write(StateStore store, int key) throws BackendException {
        outdated.add(newest[key]);
        newest[key] = ++lastRevision;
        StoreTxn txn = store.begin();
        txn.append(Bucket.KEY, revision(lastRevision), new byte[valueBytes]);
        txn.end();
    }

    /** The calls that a member's compaction makes. */
    private void compact(StateStore store) throws BackendException {
        store.commit(Durability.BUFFERED);
        Collections.sort(outdated);
        for (int first = 0; first < outdated.size(); first += DELETES_PER_TXN) {
            StoreTxn txn = store.begin();
            for (long main : outdated.subList(first, Math.min(first + DELETES_PER_TXN, outdated.size()))) {
                txn.delete(Bucket.KEY, revision(main));
            }
            txn.end();
            store.commit(Durability.BUFFERED);
        }
        outdated.clear();
        store.reclaim();
    }

    private static byte[] revision(long main) {
        return ByteBuffer.allocate(17).putLong(main).put((byte) '_').putLong(0).array();
    }

    /** With {@link File}, to which a file that is deleted meanwhile is empty. */
    private static long bytesOnDisk(File file) {
        File[] entries = file.listFiles();
        if (entries == null) {
            return file.length();
        }
        long bytes = 0;
        for (File entry : entries) {
            bytes += bytesOnDisk(entry);
        }
        return bytes;
    }
}
