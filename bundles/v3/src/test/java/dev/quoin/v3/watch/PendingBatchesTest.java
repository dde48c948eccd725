package dev.quoin.v3.watch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class PendingBatchesTest {

    private final PendingBatches pending = new PendingBatches();

    @Test
    void refusesWhatIsTooManyBatches() {
        for (int i = 0; i < PendingBatches.BATCHES_MAX.get(); i++) {
            assertThat(pending.offer(1, batch(1))).isTrue();
        }
        assertThat(pending.offer(1, batch(1))).isFalse();
    }

    @Test
    void takesOneMoreBatchForEachWatcherAndCountsItsObjects() {
        pending.addWatchers(1_000);
        for (int i = 0; i < PendingBatches.BATCHES_MAX.get() + 1_000; i++) {
            assertThat(pending.offer(i, batch(1))).isTrue();
        }
        assertThat(pending.offer(1, batch(1))).isFalse();
        assertThat(pending.bytes()).isGreaterThan(300_000);
    }

    @Test
    void refusesWhatIsTooManyBytes() {
        assertThat(pending.offer(1, large(1, PendingBatches.BYTES_MAX.get() - 10)))
                .isTrue();
        assertThat(pending.offer(2, large(10, 1000))).isTrue();
        assertThat(pending.offer(3, batch(0))).isFalse();
        pending.poll();
        assertThat(pending.offer(3, batch(0))).isTrue();
    }

    @Test
    void resumesOnceAfterARefusalWhenEmpty() {
        pending.offer(1, large(1, PendingBatches.BYTES_MAX.get()));
        assertThat(pending.takeResume()).isFalse();
        pending.offer(1, batch(1));
        assertThat(pending.takeResume()).isFalse();
        pending.poll();
        assertThat(pending.takeResume()).isTrue();
        assertThat(pending.takeResume()).isFalse();
        assertThat(pending.offer(1, batch(1))).isTrue();
    }

    @Test
    void announcesOnceUntilLookedAt() {
        assertThat(pending.announce()).isFalse();
        pending.offer(1, batch(1));
        assertThat(pending.announce()).isTrue();
        pending.offer(1, batch(1));
        assertThat(pending.announce()).isFalse();
        pending.looked();
        assertThat(pending.announce()).isTrue();
    }

    @Test
    void dropsWhatIsLeftForACancelledWatcher() {
        pending.offer(1, large(1, PendingBatches.BYTES_MAX.get()));
        pending.compacted(2, 5);
        pending.drop(1);
        PendingBatches.Batch left = pending.poll();
        assertThat(left).isEqualTo(new PendingBatches.Batch(2, List.of(), 0, 5));
        assertThat(pending.offer(3, batch(1))).isTrue();
    }

    @Test
    void givesEachBatchItsResponseWhileTheStreamKeepsUp() {
        for (int i = 1; i < PendingBatches.BEHIND.get(); i++) {
            pending.offer(1, batch(1));
        }
        for (int i = 1; i < PendingBatches.BEHIND.get(); i++) {
            assertThat(batchesInNextResponse()).isEqualTo(1);
        }
        assertThat(pending.poll()).isNull();
    }

    @Test
    void putsWhatAWatcherWaitsForIntoOneResponseOnceTheStreamIsBehind() {
        for (int i = 0; i < PendingBatches.BEHIND.get(); i++) {
            pending.offer(1, batch(1));
        }
        pending.offer(2, batch(1));
        pending.offer(2, batch(0));
        pending.compacted(2, 5);
        assertThat(batchesInNextResponse()).isEqualTo(PendingBatches.BEHIND.get());
        assertThat(pending.poll()).extracting(PendingBatches.Batch::watchId).isEqualTo(2L);
        assertThat(batchesInNextResponse()).isEqualTo(1);
        assertThat(pending.poll()).isEqualTo(new PendingBatches.Batch(2, List.of(), 0, 5));
    }

    @Test
    void leavesOutOfAResponseWhatWouldMakeItTooLarge() {
        for (int i = 0; i < PendingBatches.BEHIND.get(); i++) {
            pending.offer(1, large(1, PendingBatches.SHARED_BYTES_MAX.get() / 3 + 1));
        }
        assertThat(batchesInNextResponse()).isEqualTo(2);
        assertThat(pending.offer(1, large(1, PendingBatches.BYTES_MAX.get()))).isTrue();
        assertThat(pending.offer(1, batch(1))).isFalse();
    }

    private int batchesInNextResponse() {
        return Objects.requireNonNull(pending.poll()).events().size();
    }

    @Test
    void takesAndForgetsEverythingOnceClosed() {
        pending.offer(1, batch(1));
        pending.close();
        assertThat(pending.offer(1, batch(1))).isTrue();
        assertThat(pending.poll()).isNull();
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
