package dev.quoin.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.mvcc.KvHash;
import dev.quoin.api.mvcc.MvccOptions;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.mvcc.values.ValueRing;
import dev.quoin.mvcc.work.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Errors in the store's background workers, which run on the test's thread. Revisions 2 to 7 are only in the backend. */
class WorkerFailureTest {

    private static final int STEPS_MAX = 100;

    private final MapStore store = new MapStore();
    private final List<BooleanSupplier> steps = new ArrayList<>();
    private KeyValueStore mvcc;

    @BeforeEach
    void open() throws Exception {
        try (KeyValueStore first = TestStores.open(store, false)) {
            for (int i = 2; i <= 7; i++) {
                TestStores.put(store, first, "k", "v" + i);
            }
        }
        mvcc = KeyValueStore.open(
                store,
                new MvccOptions(3, 0, 1, false, true, true),
                TestStores.CLOCK,
                Meters.NONE,
                new ValueRing(1024, 4),
                new ValueRing(1024, 2),
                (name, step) -> worker(step),
                Recovery.Sources.NONE);
    }

    @AfterEach
    void close() {
        mvcc.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3, 5, 7})
    void aWatcherMissesNothingAfterOneFailedRead(long revision) throws Exception {
        damage(revision, 1);
        List<String> seen = watch(2);
        work();
        assertThat(store.failingReads.get()).isNotPositive();
        assertThat(seen).containsExactly("2", "3", "4", "5", "6", "7");
    }

    @Test
    void anUnreadableRevisionCancelsOnlyTheWatchersThatReachIt() throws Exception {
        damage(5, Integer.MAX_VALUE);
        List<String> before = watch(2);
        List<String> at = watch(5);
        List<String> after = watch(6);
        work();
        assertThat(before).containsExactly("2", "3", "4", "compacted 6");
        assertThat(at).containsExactly("compacted 6");
        assertThat(after).containsExactly("6", "7");

        damage(5, 0);
        List<String> later = watch(4);
        work();
        assertThat(later).containsExactly("4", "5", "6", "7");
    }

    @Test
    void aStoreThatHasFailedLeavesItsWatchersToResumeElsewhere() throws Exception {
        damage(2, Integer.MAX_VALUE);
        store.failure = new BackendException("disk is gone");
        List<String> seen = watch(2);
        work();
        assertThat(seen).isEmpty();
    }

    @Test
    void aCompactionDeletesARecordThatItCannotHash() throws Exception {
        damage(3, Integer.MAX_VALUE);
        assertThat(compact(6, Integer.MAX_VALUE)).isCompleted();
        assertThat(store.keys(Bucket.KEY)).containsExactly("6.0", "7.0");
        assertThat(compact(7, Integer.MAX_VALUE)).isCompleted();
        assertThat(mvcc.compactionHashes()).extracting(KvHash::hashRevision).containsExactly(7L);
    }

    @Test
    void theNextCompactionDeletesWhatAFailedOneLeft() throws Exception {
        assertThat(compact(5, 0)).isCompletedExceptionally();
        assertThat(compact(6, Integer.MAX_VALUE)).isCompleted();
        assertThat(store.keys(Bucket.KEY)).containsExactly("6.0", "7.0");
        assertThat(compact(7, Integer.MAX_VALUE)).isCompleted();
        assertThat(mvcc.compactionHashes()).extracting(KvHash::hashRevision).containsExactly(7L);
    }

    private void damage(long revision, int reads) {
        store.damagedRevision = revision;
        store.failingReads.set(reads);
    }

    private CompletableFuture<Void> compact(long revision, int goodTransactions) throws Exception {
        StoreTxn txn = store.begin();
        CompletableFuture<Void> done = mvcc.compact(txn, revision).toCompletableFuture();
        txn.end();
        store.failAfter(goodTransactions);
        work();
        store.failAfter(Integer.MAX_VALUE);
        return done;
    }

    private List<String> watch(long from) throws Exception {
        List<String> seen = new ArrayList<>();
        WatchListener listener = new WatchListener() {
            @Override
            public boolean offer(long watchId, WatchEvents batch) {
                batch.events()
                        .forEach(event -> seen.add(Long.toString(event.getKv().getModRevision())));
                return true;
            }

            @Override
            public void compacted(long watchId, long compactRevision) {
                seen.add("compacted " + compactRevision);
            }
        };
        mvcc.watch(listener).create(new WatchSpec(0, TestStores.bytes("k"), null, from, false, false, false));
        return seen;
    }

    private void work() {
        for (BooleanSupplier step : steps) {
            for (int i = 0; step.getAsBoolean(); i++) {
                assertThat(i).as("steps of one worker").isLessThan(STEPS_MAX);
            }
        }
    }

    private Workers.Worker worker(BooleanSupplier step) {
        steps.add(step);
        return new Workers.Worker() {
            @Override
            public void wakeAfter(long millis) {}

            @Override
            public void wake() {}

            @Override
            public void close() {}
        };
    }
}
