package dev.quoin.v3.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class PendingBatchesTest {

    private final PendingBatches pending = new PendingBatches();
    private long charged;

    @Test
    void refusesWhatIsTooManyBatches() {
        for (int i = 0; i < PendingBatches.BATCHES_MAX.get(); i++) {
            assertThat(offer(1, batch(1))).isTrue();
        }
        assertThat(offer(1, batch(1))).isFalse();
    }

    @Test
    void takesAsManyBatchesForEachWatcherAndCountsTheirObjects() {
        pending.addWatchers(5);
        for (int i = 0; i < 5 * PendingBatches.BATCHES_MAX.get(); i++) {
            assertThat(offer(i % 5, batch(1))).isTrue();
        }
        assertThat(offer(1, batch(1))).isFalse();
        assertThat(bytes()).isGreaterThan(300_000).isEqualTo(charged);
    }

    @Test
    void refusesWhatCannotBeChargedAndResumesLater() {
        assertThat(pending.offer(1, batch(1), bytes -> false)).isFalse();
        assertThat(pending.announce()).isTrue();
        assertThat(pending.poll(false)).isNull();
        assertThat(pending.takeResume()).isTrue();
    }

    @Test
    void refusesWhatIsTooManyBytes() {
        assertThat(offer(1, large(1, PendingBatches.BYTES_MAX.get() - 10))).isTrue();
        assertThat(offer(2, large(10, 1000))).isTrue();
        assertThat(offer(3, batch(0))).isFalse();
        pending.poll(false);
        assertThat(offer(3, batch(0))).isTrue();
    }

    @Test
    void resumesOnceAfterARefusalWhenEmpty() {
        offer(1, large(1, PendingBatches.BYTES_MAX.get()));
        assertThat(pending.takeResume()).isFalse();
        offer(1, batch(1));
        assertThat(pending.takeResume()).isFalse();
        pending.poll(false);
        assertThat(pending.takeResume()).isTrue();
        assertThat(pending.takeResume()).isFalse();
        assertThat(offer(1, batch(1))).isTrue();
    }

    @Test
    void announcesOnceUntilLookedAt() {
        assertThat(pending.announce()).isFalse();
        offer(1, batch(1));
        assertThat(pending.announce()).isTrue();
        offer(1, batch(1));
        assertThat(pending.announce()).isFalse();
        pending.looked();
        assertThat(pending.announce()).isTrue();
    }

    @Test
    void dropsWhatIsLeftForACancelledWatcher() {
        offer(1, large(1, PendingBatches.BYTES_MAX.get()));
        pending.compacted(2, 5);
        pending.drop(1);
        PendingBatches.Batch left = pending.poll(false);
        assertThat(left).isEqualTo(new PendingBatches.Batch(2, List.of(), 0, 5));
        assertThat(offer(3, batch(1))).isTrue();
    }

    @Test
    void givesEachBatchItsResponseWhileTheStreamKeepsUp() {
        for (int i = 1; i < PendingBatches.BEHIND.get(); i++) {
            offer(1, batch(1));
        }
        for (int i = 1; i < PendingBatches.BEHIND.get(); i++) {
            assertThat(batchesInNextResponse()).isEqualTo(1);
        }
        assertThat(pending.poll(false)).isNull();
    }

    @Test
    void putsWhatAWatcherWaitsForIntoOneResponseOnceTheStreamIsBehind() {
        for (int i = 0; i < PendingBatches.BEHIND.get(); i++) {
            offer(1, batch(1));
        }
        offer(2, batch(1));
        offer(2, batch(0));
        pending.compacted(2, 5);
        assertThat(batchesInNextResponse()).isEqualTo(PendingBatches.BEHIND.get());
        assertThat(pending.poll(false))
                .extracting(PendingBatches.Batch::watchId)
                .isEqualTo(2L);
        assertThat(batchesInNextResponse()).isEqualTo(1);
        assertThat(pending.poll(false)).isEqualTo(new PendingBatches.Batch(2, List.of(), 0, 5));
    }

    @Test
    void leavesOutOfAResponseWhatWouldMakeItTooLarge() {
        for (int i = 0; i < PendingBatches.BEHIND.get(); i++) {
            offer(1, large(1, PendingBatches.SHARED_BYTES_MAX.get() / 3 + 1));
        }
        assertThat(batchesInNextResponse()).isEqualTo(2);
        assertThat(offer(1, large(1, PendingBatches.BYTES_MAX.get()))).isTrue();
        assertThat(offer(1, batch(1))).isFalse();
    }

    @Test
    void mergesAWatchersBatchesPastThoseOfOtherWatchers() {
        for (int i = 0; i < 300; i++) {
            offer(i % 100, batch(1));
            pending.addWatchers(1);
        }
        assertThat(batchesInNextResponse()).isEqualTo(3);
        assertThat(pending.poll(false))
                .extracting(PendingBatches.Batch::watchId)
                .isEqualTo(1L);
    }

    @Test
    void mergesEvenAFewBatchesAfterAPause() {
        offer(1, batch(1));
        offer(1, batch(1));
        assertThat(Objects.requireNonNull(pending.poll(true)).events()).hasSize(2);
    }

    @Test
    void reportsOverlapOnlyIfOneWatcherHadSeveralBatchesOfEvents() {
        offer(1, batch(1));
        offer(2, batch(1));
        offer(2, batch(0));
        drain();
        assertThat(pending.takeOverlap()).isFalse();
        offer(1, batch(1));
        offer(1, batch(1));
        drain();
        assertThat(pending.takeOverlap()).isTrue();
        assertThat(pending.takeOverlap()).isFalse();
    }

    /** The oracle is a list of all that waits. Each batch has its own revision, and the watcher -1 stands for the stream. */
    @Test
    void keepsEachWatchersOrderAndLetsNothingPassTheProgressOfTheStream() {
        record Waiting(long watchId, long revision) {}
        Random random = new Random(1);
        List<Waiting> waiting = new ArrayList<>();
        pending.addWatchers(5);
        for (long revision = 1; revision <= 20_000; revision++) {
            long id = random.nextInt(20) == 0 ? -1 : random.nextInt(5);
            int step = random.nextInt(100);
            if (step < 70) {
                int events = id == -1 || random.nextInt(10) == 0 ? 0 : 1;
                if (offer(id, Batch.of(revision, large(events, 10).events()))) {
                    waiting.add(new Waiting(id, revision));
                }
            } else if (step < 72) {
                assertThat(pending.drop(id)).isEqualTo(waiting.removeIf(batch -> batch.watchId() == id));
            } else if (!waiting.isEmpty()) {
                PendingBatches.Batch response = Objects.requireNonNull(pending.poll(random.nextBoolean()));
                assertThat(response.watchId()).isEqualTo(waiting.get(0).watchId());
                for (WatchEvents part : response.events()) {
                    Waiting due = waiting.stream()
                            .filter(batch -> batch.watchId() == response.watchId() || batch.watchId() == -1)
                            .findFirst()
                            .orElseThrow();
                    assertThat(new Waiting(response.watchId(), part.revision())).isEqualTo(due);
                    assertThat(response.events().size() == 1 || !part.events().isEmpty())
                            .isTrue();
                    waiting.remove(due);
                }
            }
        }
        assertThat(drain()).isEqualTo(waiting.size());
        assertThat(bytes()).isZero();
    }

    private boolean offer(long watchId, Batch batch) {
        return pending.offer(watchId, batch, bytes -> {
            charged += bytes;
            return true;
        });
    }

    private long bytes() {
        AtomicLong bytes = new AtomicLong();
        pending.recount(bytes::set);
        return bytes.get();
    }

    /** Returns the number of batches that were waiting. */
    private int drain() {
        int batches = 0;
        for (var response = pending.poll(false); response != null; response = pending.poll(false)) {
            batches += response.events().size();
        }
        return batches;
    }

    private int batchesInNextResponse() {
        return Objects.requireNonNull(pending.poll(false)).events().size();
    }

    @Test
    void takesAndForgetsEverythingOnceClosed() {
        offer(1, batch(1));
        pending.close();
        assertThat(offer(1, batch(1))).isTrue();
        assertThat(pending.poll(false)).isNull();
        assertThat(pending.announce()).isFalse();
    }

    private static Batch batch(int events) {
        return Batch.of(1, Collections.nCopies(events, Event.getDefaultInstance()));
    }

    private static Batch large(int events, int bytes) {
        KeyValue kv = KeyValue.newBuilder()
                .setValue(ByteString.copyFrom(new byte[bytes]))
                .build();
        return Batch.of(
                1, Collections.nCopies(events, Event.newBuilder().setKv(kv).build()));
    }
}
