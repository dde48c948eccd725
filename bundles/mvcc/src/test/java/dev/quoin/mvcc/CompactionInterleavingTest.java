package dev.quoin.mvcc;

import static dev.quoin.mvcc.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.KeyRange;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.mvcc.work.Workers;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Interleaves compactions with reads and with closing the store, all on the test's thread. */
class CompactionInterleavingTest {
    private final MapStore store = new MapStore();
    private final Map<String, BooleanSupplier> steps = new HashMap<>();

    @BeforeEach
    void writeRevisionsTwoToFour() throws Exception {
        try (KeyValueStore mvcc = open()) {
            for (int revision = 2; revision <= 4; revision++) {
                TestStores.put(store, mvcc, "a", "v" + revision);
            }
        }
    }

    @Test
    void aCompactionDeletesNothingUntilAnOlderRangeIsClosed() throws Exception {
        try (KeyValueStore mvcc = open()) {
            CompletableFuture<Void> done;
            try (KeyRange range = mvcc.openRange(bytes("a"), null, 2)) {
                done = schedule(mvcc, 4);
                assertThat(runCompaction()).isFalse();
                assertThat(done).isNotDone();
                assertThat(range.read(2, 0).getValue()).isEqualTo(bytes("v2"));
            }
            assertThat(runCompaction()).isTrue();
            assertThat(done).isCompleted();
            assertThat(store.keys(Bucket.KEY)).containsExactly("4.0");
        }
    }

    @Test
    void closingCancelsWaitingCompactionsAndTheNextStartResumesTheLast() throws Exception {
        CompletableFuture<Void> blocked;
        CompletableFuture<Void> queued;
        try (KeyValueStore mvcc = open();
                KeyRange range = mvcc.openRange(bytes("a"), null, 2)) {
            blocked = schedule(mvcc, 3);
            assertThat(runCompaction()).isFalse();
            queued = schedule(mvcc, 4);
            assertThat(range.count()).isOne();
        }
        assertThat(blocked).isCancelled();
        assertThat(queued).isCancelled();
        try (KeyValueStore mvcc = open()) {
            assertThat(mvcc.compactRevision()).isEqualTo(4);
            assertThat(runCompaction()).isTrue();
            assertThat(store.keys(Bucket.KEY)).containsExactly("4.0");
        }
    }

    @Test
    void aCompactionOfAClosedStoreIsCanceled() throws Exception {
        KeyValueStore mvcc = open();
        mvcc.close();
        assertThat(schedule(mvcc, 4)).isCancelled();
    }

    @Test
    void aCompactionThatIsStoppedBetweenBatchesIsNotRecordedAsFinished() throws Exception {
        try (KeyValueStore mvcc = open()) {
            TestStores.put(store, mvcc, "a", "v5");
            TestStores.put(store, mvcc, "a", "v6");
            var compactor = new Compactor(
                    store,
                    mvcc.index,
                    new Revisions(),
                    mvcc.values,
                    TestStores.options(false),
                    new MvccMeters(Meters.NONE),
                    TestStores.CLOCK);
            assertThat(compactor.compact(6, () -> false, millis -> false)).isFalse();
            assertThat(compactor.compact(6, () -> true, millis -> true)).isFalse();
            assertThat(store.keys(Bucket.KEY)).containsExactly("5.0", "6.0");
            assertThat(store.get(Bucket.META, MetaKeys.finishedCompaction())).isNull();
        }
    }

    @Test
    void aReadThatACompactionOvertakesFailsAsCompacted() throws Exception {
        try (KeyValueStore mvcc = open()) {
            RangeReader.Source overtaken = (main, sub) -> {
                CompletableFuture<Void> done = schedule(mvcc, 4);
                assertThat(runCompaction()).isTrue();
                assertThat(done).isCompleted();
                return mvcc.values.read(main, sub);
            };
            assertThatThrownBy(
                            () -> mvcc.ranges.read(bytes("a"), null, 2, 4, 0, RangeContent.KEYS_AND_VALUES, overtaken))
                    .isInstanceOf(CompactedException.class);
        }
    }

    @Test
    void aRangeDoesNotOpenBelowAScheduledCompactionOrAtAFutureRevision() throws Exception {
        try (KeyValueStore mvcc = open()) {
            assertThat(schedule(mvcc, 3)).isNotDone();
            assertThatThrownBy(() -> mvcc.openRange(bytes("a"), null, 2)).isInstanceOf(CompactedException.class);
            assertThatThrownBy(() -> mvcc.openRange(bytes("a"), null, 5)).isInstanceOf(FutureRevisionException.class);
        }
    }

    private CompletableFuture<Void> schedule(KeyValueStore mvcc, long revision) throws BackendException {
        StoreTxn txn = store.begin();
        try {
            return mvcc.compact(txn, revision).toCompletableFuture();
        } catch (CompactedException | FutureRevisionException e) {
            throw new AssertionError(e);
        } finally {
            txn.end();
        }
    }

    /** Returns false if no compaction could run. */
    private boolean runCompaction() {
        return steps.get("quoin-compaction").getAsBoolean();
    }

    private KeyValueStore open() throws BackendException {
        Workers manual = (name, step) -> {
            steps.put(name, step);
            return new Workers.Worker() {
                @Override
                public void wakeAfter(long millis) {}

                @Override
                public void wake() {}

                @Override
                public void close() {}
            };
        };
        return TestStores.open(store, manual, Recovery.Sources.NONE);
    }
}
