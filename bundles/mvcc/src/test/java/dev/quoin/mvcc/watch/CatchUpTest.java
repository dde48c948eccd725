package dev.quoin.mvcc.watch;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.metrics.Meters;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.mvcc.WatchStream;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatchUpTest {
    @Test
    void watchersThatResumeOneAfterAnotherShareTheirReads() throws Exception {
        RecordedHistory history = new RecordedHistory();
        for (int i = 0; i < 40_000; i++) {
            history.write(Map.of(i % 2_000 + "/key", "v"));
        }
        WatchHub hub = new WatchHub(history, Meters.NONE, () -> 0);
        RecordingListener listener = new RecordingListener();
        WatchStream stream = hub.open(listener);
        for (int i = 0; i < 2_000; i++) {
            stream.create(prefix(i, 2L + i % 7));
            if (i % 100 == 0) {
                hub.catchUp().round();
            }
        }
        finish(hub);
        assertThat(listener.events.values()).hasSize(2_000).allMatch(events -> events.size() == 20);
        assertThat(history.reads()).as("one watcher alone takes 40 reads").isLessThan(60);

        long all = stream.create(new WatchSpec(0, copyFromUtf8("0"), copyFromUtf8(":"), 2, false, false, false));
        for (int i = 0; i < 200; i++) {
            stream.create(prefix(i, 2));
        }
        finish(hub);
        assertThat(listener.eventsOf(all)).isEqualTo(history.all());
        assertThat(listener.batches).allMatch(batch -> batch.events().events().size() <= 1_000);
    }

    @Test
    void aWatcherThatIsALittleBehindDoesNotWaitForOneThatIsFarBehind() throws Exception {
        RecordedHistory history = new RecordedHistory();
        for (int i = 0; i < 10_000; i++) {
            history.write(Map.of("0/key", "v"));
        }
        WatchHub hub = new WatchHub(history, Meters.NONE, () -> 0);
        RecordingListener listener = new RecordingListener();
        WatchStream stream = hub.open(listener);
        long far = stream.create(prefix(0, 2));
        long near = stream.create(prefix(0, history.revision()));
        hub.catchUp().round();
        hub.catchUp().round();
        assertThat(listener.eventsOf(near)).hasSize(1);
        stream.cancel(far);
        assertThat(hub.catchUp().round()).as("a read for a canceled watcher").isFalse();
    }

    @Test
    void readsALargeRevisionOnceForManyWatchersOfAStreamThatFillsUp() throws Exception {
        RecordedHistory history = new RecordedHistory();
        WatchHub hub = new WatchHub(history, Meters.NONE, () -> 0);
        RecordingListener listener = new RecordingListener();
        WatchStream stream = hub.open(listener);
        Map<String, @Nullable String> changes = new HashMap<>();
        for (int i = 0; i < 2_000; i++) {
            stream.create(prefix(i, 0));
            changes.put(i + "/key", "v".repeat(2_500));
        }
        hub.published(2, history.write(changes));
        for (listener.batchesMax = 100; listener.batchesMax <= 2_000; listener.batchesMax += 100) {
            stream.resume();
            finish(hub);
        }
        assertThat(listener.events.values()).hasSize(2_000).allMatch(events -> events.size() == 1);
        assertThat(history.reads()).as("the first read finds that it is large").isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "false, 1"})
    void megabytesOfEventsStayInMemoryOnlyWhileAWatcherIsBehind(boolean behind, int reads) throws Exception {
        RecordedHistory history = new RecordedHistory();
        WatchHub hub = new WatchHub(history, Meters.NONE, () -> 0);
        RecordingListener listener = new RecordingListener();
        WatchStream stream = hub.open(listener);
        hub.published(2, history.write(Map.of("0/key", "v")));
        if (behind) {
            stream.create(prefix(0, 2));
        }
        for (long revision = 3; revision < 15; revision++) {
            hub.published(revision, history.write(Map.of("1/key", "v".repeat(100_000))));
        }
        long late = stream.create(prefix(1, 2));
        finish(hub);
        assertThat(listener.eventsOf(late)).hasSize(12);
        assertThat(history.reads()).isEqualTo(reads);
    }

    private static WatchSpec prefix(int number, long start) {
        return new WatchSpec(0, copyFromUtf8(number + "/"), copyFromUtf8(number + "0"), start, false, false, false);
    }

    private static void finish(WatchHub hub) {
        for (int rounds = 0; hub.catchUp().round(); rounds++) {
            assertThat(rounds).isLessThan(10_000);
        }
    }

    @Test
    void readsALargeRevisionAgainAfterAnErrorAndCancelsAfterTwo() throws Exception {
        RecordedHistory history = new RecordedHistory();
        Map<String, @Nullable String> changes = new HashMap<>();
        for (int i = 0; i < 60; i++) {
            changes.put("k" + i, "v".repeat(100_000));
        }
        history.write(changes);
        WatchHub hub = new WatchHub(history, Meters.NONE, () -> 0);
        RecordingListener listener = new RecordingListener();
        WatchStream stream = hub.open(listener);

        // The first read of a round only finds that the revision is too large for a batch.
        history.failReads(2, 5, 6);
        long served = stream.create(new WatchSpec(0, copyFromUtf8("k"), copyFromUtf8("l"), 2, false, false, false));
        hub.catchUp().round();
        assertThat(history.reads()).isEqualTo(3);
        assertThat(listener.eventsOf(served)).hasSize(60);

        long canceled = stream.create(new WatchSpec(0, copyFromUtf8("k"), copyFromUtf8("l"), 2, false, false, false));
        hub.catchUp().round();
        assertThat(listener.eventsOf(canceled)).isEmpty();
        assertThat(listener.compacted).containsOnly(Map.entry(canceled, 3L));
    }
}
