package dev.quoin.mvcc;

import static dev.quoin.mvcc.TestStores.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.mvcc.MvccOptions;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.mvcc.WatchStream;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.mvcc.values.ValueRing;
import dev.quoin.mvcc.work.Workers;
import dev.quoin.rpc.mvccpb.Event;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compactions that overtake watchers. The store's workers run on the test's thread, and its clock is the test's. */
class WatchersAndCompactionTest {
    /** With keys this long, their deletion is a large revision. */
    private static final String PREFIX = "k".repeat(100_000);

    private static final int KEYS = 50;
    private static final long DELETION = 3;

    private final MapStore store = new MapStore();
    private final Map<String, BooleanSupplier> steps = new HashMap<>();
    private final ManualClock clock = new ManualClock();
    private KeyValueStore mvcc;
    private boolean asksAgain;

    @AfterEach
    void close() {
        mvcc.close();
    }

    @ParameterizedTest
    @CsvSource({"false, 3", "false, 4", "true, 3", "true, 4"})
    void aWatcherThatWasUpToDateGetsALargeDeletionWithItsPreviousValues(boolean keepTombstone, long revision)
            throws Exception {
        Client client = afterLargeDeletion(keepTombstone);
        CompletableFuture<Void> compaction = compact(revision);
        pass(59);
        assertThat(compaction).isNotDone();
        assertThat(asksAgain).isTrue();
        catchUp();
        assertThat(client.events).hasSize(KEYS).allMatch(Event::hasPrevKv);
        assertThat(client.compacted).isZero();
        pass(0);
        assertThat(compaction).isCompleted();
    }

    @ParameterizedTest
    @CsvSource({"false, 3, 0, 4", "false, 4, 0, 4", "true, 3, 50, 0", "true, 4, 0, 4"})
    void afterAMinuteAWatcherIsCanceledIfItLosesEvents(boolean keepTombstone, long revision, int events, long compacted)
            throws Exception {
        Client client = afterLargeDeletion(keepTombstone);
        CompletableFuture<Void> compaction = compact(revision);
        pass(60);
        assertThat(compaction).isCompleted();
        catchUp();
        assertThat(client.events).hasSize(events);
        assertThat(client.compacted).isEqualTo(compacted);
    }

    @ParameterizedTest
    @CsvSource({"false, , 0, 4", "false, false, 0, 4", "false, true, 0, 4", "true, , 50, 0", "true, true, 50, 0"})
    void aWatcherThatStartsAtACompactedDeletionGetsItOrIsCanceled(
            boolean keepTombstone, Boolean keepAfterRestart, int events, long compacted) throws Exception {
        afterLargeDeletion(keepTombstone);
        catchUp();
        assertThat(compact(DELETION)).isCompleted();
        if (keepAfterRestart != null) {
            mvcc.close();
            open(keepAfterRestart);
        }
        Client client = new Client(DELETION);
        Client later = new Client(DELETION + 1);
        catchUp();
        assertThat(client.events).hasSize(events);
        assertThat(client.compacted).isEqualTo(compacted);
        assertThat(later.compacted).isZero();
    }

    @Test
    void aWatcherMayStartAtTheRevisionToWhichARestoreHasRaisedTheStore() throws Exception {
        byte[] raised = RevisionKey.encode(1000, 0, false);
        StoreTxn txn = store.begin();
        txn.put(Bucket.KEY, raised, new byte[0]);
        txn.put(Bucket.META, MetaKeys.scheduledCompaction(), raised);
        txn.end();
        open(false);
        Client client = new Client(1000);
        catchUp();
        assertThat(client.compacted).isZero();
    }

    @Test
    void aNewWatcherGetsNothingOfWhatIsKeptForOthers() throws Exception {
        afterLargeDeletion(true);
        assertThat(compact(DELETION)).isNotDone();
        Client below = new Client(DELETION - 1);
        Client at = new Client(DELETION);
        catchUp();
        assertThat(below.compacted).isEqualTo(DELETION);
        assertThat(at.events).hasSize(KEYS).noneMatch(Event::hasPrevKv);
    }

    @Test
    void aClientThatDoesNotReadDelaysOneCompactionByThreeSeconds() throws Exception {
        afterLargeDeletion(false).room = 0;
        catchUp();
        CompletableFuture<Void> compaction = compact(DELETION);
        pass(2);
        assertThat(compaction).isNotDone();
        pass(1);
        assertThat(compaction).isCompleted();
        assertThat(compact(DELETION + 1)).isCompleted();
    }

    @Test
    void streamsThatTakeTurnsKeepTheirRights() throws Exception {
        afterLargeDeletion(false);
        List<Client> clients = List.of(new Client(DELETION), new Client(DELETION), new Client(DELETION));
        clients.forEach(client -> client.room = 0);
        catchUp();
        CompletableFuture<Void> compaction = compact(DELETION);
        for (Client client : clients) {
            pass(2);
            assertThat(compaction).isNotDone();
            client.read(1);
            assertThat(client.events).hasSize(KEYS);
        }
    }

    @Test
    void aClientThatReadsSlowlyDelaysACompactionByThreeSeconds() throws Exception {
        open(false);
        Client client = new Client(0);
        client.room = 0;
        for (int i = 0; i < 5_000; i++) {
            TestStores.put(store, mvcc, "k" + i, "v");
        }
        client.read(1);
        CompletableFuture<Void> compaction = compact(mvcc.revision());
        pass(2);
        client.read(1);
        pass(1);
        assertThat(compaction).isCompleted();
        client.read(1);
        assertThat(client.events).hasSize(2_000);
        assertThat(client.compacted).isEqualTo(mvcc.revision());
    }

    @Test
    void aClientThatKeepsReadingGetsSeveralLargeDeletions() throws Exception {
        open(true);
        List<String> prefixes = List.of("ka", "kb", "kc", "kd");
        for (String prefix : prefixes) {
            TestStores.write(
                    store,
                    mvcc,
                    txn -> IntStream.range(0, KEYS).forEach(i -> txn.put(bytes(prefix + i), bytes(PREFIX), 0)));
        }
        Client client = new Client(0);
        for (String prefix : prefixes) {
            TestStores.write(store, mvcc, txn -> txn.deleteRange(bytes(prefix), bytes(prefix + "z")));
        }
        TestStores.put(store, mvcc, "other", "v");
        CompletableFuture<Void> compaction = compact(mvcc.revision());
        for (int i = 0; i < prefixes.size(); i++) {
            assertThat(compaction).isNotDone();
            client.read(1);
            pass(2);
        }
        assertThat(client.events).hasSize(prefixes.size() * KEYS).allMatch(Event::hasPrevKv);
        assertThat(compaction).isCompleted();
    }

    @Test
    void theTimeThatTheMemberTakesDoesNotCountAgainstAClient() throws Exception {
        open(true);
        for (int i = 0; i < 3_000; i++) {
            TestStores.put(store, mvcc, "k", "v");
        }
        Client client = new Client(2);
        client.read(1);
        client.stream.resume();
        CompletableFuture<Void> compaction = compact(mvcc.revision());
        pass(59);
        client.read(Integer.MAX_VALUE);
        assertThat(client.compacted).isZero();
        assertThat(client.events).hasSize(3_000);
        pass(0);
        assertThat(compaction).isCompleted();
    }

    @Test
    void aWatcherOnItsWayIsCanceledThoughItFindsNoEventOfItsKeys() throws Exception {
        open(false);
        for (int i = 0; i < 1_500; i++) {
            TestStores.put(store, mvcc, "other", "v");
        }
        TestStores.put(store, mvcc, "k", "v");
        long deletion = TestStores.write(store, mvcc, txn -> txn.deleteRange(bytes("k"), null));
        Client client = new Client(2);
        assertThat(step("quoin-watch-catch-up")).isTrue();
        assertThat(compact(900)).as("a compaction of what it has passed").isCompleted();
        assertThat(compact(deletion)).isNotDone();
        pass(60);
        catchUp();
        assertThat(client.compacted).isEqualTo(deletion);
    }

    private Client afterLargeDeletion(boolean keepTombstone) throws Exception {
        open(keepTombstone);
        TestStores.write(
                store, mvcc, txn -> IntStream.range(0, KEYS).forEach(i -> txn.put(bytes(PREFIX + i), bytes("v"), 0)));
        Client client = new Client(0);
        TestStores.write(store, mvcc, txn -> txn.deleteRange(bytes("k"), bytes("l")));
        TestStores.put(store, mvcc, "other", "v");
        return client;
    }

    private void open(boolean keepTombstone) throws Exception {
        Workers workers = (name, step) -> {
            steps.put(name, step);
            return new Workers.Worker() {
                @Override
                public void wake() {}

                @Override
                public void wakeAfter(long millis) {
                    asksAgain = true;
                }

                @Override
                public void close() {}
            };
        };
        mvcc = KeyValueStore.open(
                store,
                new MvccOptions(1_000, 0, 1, keepTombstone),
                clock,
                Meters.NONE,
                new ValueRing(1024, 4),
                new ValueRing(1024, 2),
                workers,
                Recovery.Sources.NONE);
    }

    private CompletableFuture<Void> compact(long revision) throws Exception {
        StoreTxn txn = store.begin();
        CompletableFuture<Void> done = mvcc.compact(txn, revision).toCompletableFuture();
        txn.end();
        pass(0);
        return done;
    }

    private void pass(long seconds) {
        clock.advance(TimeUnit.SECONDS.toNanos(seconds));
        step("quoin-compaction");
    }

    private void catchUp() {
        for (int rounds = 0; step("quoin-watch-catch-up"); rounds++) {
            assertThat(rounds).isLessThan(100);
        }
    }

    private boolean step(String worker) {
        return Objects.requireNonNull(steps.get(worker)).getAsBoolean();
    }

    private final class Client implements WatchListener {
        final List<Event> events = new ArrayList<>();
        final WatchStream stream = mvcc.watch(this);
        int room = Integer.MAX_VALUE;
        long compacted;

        Client(long start) throws Exception {
            stream.create(new WatchSpec(0, bytes("k"), bytes("l"), start, false, false, true));
        }

        void read(int batches) {
            room = batches;
            stream.resume();
            catchUp();
        }

        @Override
        public boolean offer(long watchId, WatchEvents batch) {
            return room-- > 0 && events.addAll(batch.events());
        }

        @Override
        public void compacted(long watchId, long compactRevision) {
            compacted = compactRevision;
        }
    }
}
