package dev.quoin.api.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EventMemoryTest {
    private static final int BATCH = 1 << 20;

    private final MemoryBudget budget = new MemoryBudget(100L * BATCH);
    private final List<Runnable> tasks = new ArrayList<>();
    private final List<Runnable> timers = new ArrayList<>();
    private long now;
    private int resumed;

    @Test
    void aWatcherThatKeepsUpIsServedWhileOthersCatchUp() {
        fill();
        assertThat(stream().tryAdd(BATCH, true)).isTrue();
        assertThat(stream().tryAdd(MemoryBudget.SMALL_BYTES, false)).isTrue();
    }

    @Test
    void aPromptClientCatchesUpWhileSlowOnesWait() {
        List<EventMemory> slow = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            slow.add(stream());
            read(slow.get(i), 20_000);
        }
        assertThat(slow.stream().filter(stream -> stream.tryAdd(BATCH, true))).hasSize(60);
        EventMemory prompt = stream();
        for (int i = 0; i < 20; i++) {
            read(prompt, 100);
        }
    }

    @Test
    void aSlowClientThatHasBecomePromptLeavesTheClassOfSlowOnes() {
        EventMemory stream = stream();
        read(stream, 20_000);
        read(stream, 100);
        read(stream, 100);
        for (int i = 0; i < 100; i++) {
            EventMemory blocked = stream();
            blocked.flushed(0, false);
            assertThat(blocked.tryAdd(BATCH, true)).isEqualTo(i < 60);
        }
        read(stream, 100);
    }

    @Test
    void theMemoryThatAStreamHasWaitedForIsKeptForItsBatch() {
        EventMemory waited = waitForABatch(fill());
        assertThat(stream().tryAdd(BATCH, false)).isFalse();
        assertThat(waited.tryAdd(BATCH, false)).isTrue();
        assertThat(budget.used()).isEqualTo(60L * BATCH);
    }

    @Test
    void aBatchThatGrowsDuringEachWaitGetsRoomToSpare() {
        List<EventMemory> others = fill();
        EventMemory waited = waitForABatch(others);
        assertThat(waited.tryAdd(BATCH + 1, false)).isFalse();
        assertThat(waited.reserveOrWait(() -> resumed++)).isFalse();
        others.get(1).close();
        others.get(2).close();
        tasks.remove(0).run();
        assertThat(waited.tryAdd(BATCH + 2, false)).isTrue();
    }

    @Test
    void aReservationEndsIfItsBatchNeverComes() {
        waitForABatch(fill());
        timers.forEach(Runnable::run);
        assertThat(budget.used()).isEqualTo(59L * BATCH);
    }

    @Test
    void aRevisionAboveTheLargestChargeIsStillSent() {
        try (EventMemory stream = stream()) {
            assertThat(stream.tryAdd(80 * BATCH, true)).isFalse();
            assertThat(stream.reserveOrWait(() -> resumed++)).isTrue();
            assertThat(stream.tryAdd(80 * BATCH, false)).isTrue();
        }
        assertThat(budget.used()).isZero();
    }

    private EventMemory waitForABatch(List<EventMemory> others) {
        EventMemory stream = stream();
        assertThat(stream.tryAdd(BATCH, false)).isFalse();
        assertThat(stream.reserveOrWait(() -> resumed++)).isFalse();
        others.get(0).close();
        tasks.remove(0).run();
        assertThat(resumed).isOne();
        return stream;
    }

    private void read(EventMemory stream, long millis) {
        assertThat(stream.tryAdd(BATCH, false)).isTrue();
        stream.flushed(BATCH, false);
        now += TimeUnit.MILLISECONDS.toNanos(millis);
        stream.flushed(0, true);
    }

    /** Opens streams that catch up until one is refused. */
    private List<EventMemory> fill() {
        List<EventMemory> streams = new ArrayList<>();
        for (EventMemory next = stream(); next.tryAdd(BATCH, false); next = stream()) {
            streams.add(next);
        }
        return streams;
    }

    private EventMemory stream() {
        return new EventMemory(
                budget.account().open(Charge.Kind.LASTING),
                bytes -> bytes,
                (millis, task) -> (millis == 0 ? tasks : timers).add(task),
                () -> now);
    }
}
