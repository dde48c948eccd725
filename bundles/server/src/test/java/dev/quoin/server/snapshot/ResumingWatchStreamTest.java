package dev.quoin.server.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.server.fixture.KeyValueState;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A stream whose store, at revision 2, is replaced by one at revision 5. */
class ResumingWatchStreamTest implements WatchListener {

    private final BlockingQueue<String> responses = new LinkedBlockingQueue<>();
    private final ManualClock clock = new ManualClock();
    private KeyValueState before;
    private KeyValueState after;
    private KeyValueState current;
    private ResumingWatchStream stream;
    private volatile boolean full;
    private boolean keepsTombstones;

    @BeforeEach
    void open() throws IOException {
        before = new KeyValueState(clock);
        after = new KeyValueState(new ManualClock());
        before.put("k", "2");
        for (int revision = 2; revision <= 5; revision++) {
            after.put("k", Integer.toString(revision));
        }
        current = before;
        stream = new ResumingWatchStream(this, () -> current.keyValues, () -> keepsTombstones, closed -> {});
    }

    @AfterEach
    void close() {
        stream.close();
        before.close();
        after.close();
    }

    @Test
    void answersAnOpenProgressRequestAfterTheEventsOfTheNewStore() throws Exception {
        replaceWhileProgressIsOwed();
        assertThat(next()).isEqualTo("3 events");
        assertThat(next()).isEqualTo("progress 5");
    }

    @Test
    void answersAnOpenProgressRequestAfterTheCancellationThatTheNewStoreCauses() throws Exception {
        after.compact(5);
        replaceWhileProgressIsOwed();
        assertThat(next()).isEqualTo("compacted 5");
        assertThat(next()).isEqualTo("progress 5");
    }

    @Test
    void createsAWatcherInTheNewStoreAsSoonAsThatIsCurrent() throws Exception {
        current = after;
        stream.create(fromNow());
        stream.follow();
        stream.requestProgress(-1);
        assertThat(next()).isEqualTo("progress 5");
    }

    @ParameterizedTest
    @CsvSource({"false, compacted 4", "true, 3 events"})
    void continuesAtTheCompactedRevisionOnlyIfItsDeletionsAreKept(boolean kept, String response) throws Exception {
        keepsTombstones = kept;
        after.compact(3);
        replaceWhileProgressIsOwed();
        assertThat(next()).isEqualTo(response);
        assertThat(next()).isEqualTo("progress 5");
    }

    @Test
    void cancelsAStalledWatcherAtARevisionThatBothStoresHaveCompacted() throws Exception {
        stream.create(fromNow());
        full = true;
        before.put("k", "3");
        clock.pass(Duration.ofMinutes(1));
        before.compact(3);
        after.compact(3);
        replaceAndRead();
        assertThat(next()).isEqualTo("compacted 4");
    }

    @Test
    void keepsAWatcherThatAskedForARevisionThatWasAlreadyCompacted() throws Exception {
        before.compact(2);
        after.compact(2);
        full = true;
        stream.create(new WatchSpec(0, ByteString.copyFromUtf8("k"), null, 2, false, false, false));
        replaceAndRead();
        assertThat(next()).isEqualTo("4 events");
    }

    private void replaceAndRead() {
        current = after;
        stream.follow();
        full = false;
        stream.resume();
    }

    private void replaceWhileProgressIsOwed() throws Exception {
        stream.create(fromNow());
        full = true;
        stream.requestProgress(-1);
        full = false;
        current = after;
        stream.follow();
    }

    private static WatchSpec fromNow() {
        return new WatchSpec(0, ByteString.copyFromUtf8("k"), null, 0, false, false, false);
    }

    private String next() throws InterruptedException {
        return String.valueOf(responses.poll(20, TimeUnit.SECONDS));
    }

    @Override
    public boolean offer(long watchId, WatchEvents events) {
        int count = events.events().size();
        return !full && responses.add(count == 0 ? "progress " + events.revision() : count + " events");
    }

    @Override
    public void compacted(long watchId, long compactRevision) {
        responses.add("compacted " + compactRevision);
    }
}
