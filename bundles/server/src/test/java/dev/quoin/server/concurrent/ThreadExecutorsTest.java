package dev.quoin.server.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.server.MemberException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ThreadExecutorsTest {

    private static final long INTERVAL_MILLIS = 20;
    private static final long PATIENCE_SECONDS = 20;

    private record Run(long begun, long ended) {}

    @Test
    void aTimerDoesNotMakeUpForWhatItMissed() throws Exception {
        LinkedBlockingQueue<Run> runs = new LinkedBlockingQueue<>();
        try (MemberExecutors.Timer timer = new ThreadExecutors().timer("timer")) {
            timer.every(INTERVAL_MILLIS, () -> {
                long begun = System.nanoTime();
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5 * INTERVAL_MILLIS));
                runs.add(new Run(begun, System.nanoTime()));
            });
            Run before = next(runs);
            for (int i = 0; i < 3; i++) {
                Run run = next(runs);
                assertThat(run.begun() - before.ended())
                        .isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(INTERVAL_MILLIS) - 1_000_000);
                before = run;
            }
        }
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource({
        "300, 100, a punctual run is followed by a whole interval",
        "302,  98, a run that ends a little late is followed by one at the next multiple",
        "360,  95, after a late run the pause is only a twentieth shorter"
    })
    void periodicRunsMeetTheMultiplesOfTheirInterval(long timerAge, long pause, String why) {
        assertThat(ThreadExecutors.pauseNanos(timerAge, 100)).as(why).isEqualTo(pause);
    }

    @Test
    void aPeriodicTaskRunsAgainAfterAnError() throws Exception {
        LinkedBlockingQueue<Run> runs = new LinkedBlockingQueue<>();
        AtomicBoolean first = new AtomicBoolean(true);
        try (MemberExecutors.Timer timer = new ThreadExecutors().timer("timer")) {
            timer.every(INTERVAL_MILLIS, () -> {
                if (first.getAndSet(false)) {
                    throw new NoClassDefFoundError("Lost");
                }
                runs.add(new Run(0, 0));
            });
            next(runs);
        }
    }

    @Test
    void aFailingTaskDoesNotStopAnotherOfTheSameInterval() throws Exception {
        LinkedBlockingQueue<Run> runs = new LinkedBlockingQueue<>();
        try (MemberExecutors.Timer timer = new ThreadExecutors().timer("timer")) {
            timer.every(INTERVAL_MILLIS, () -> {
                throw new IllegalStateException("a bug");
            });
            timer.every(INTERVAL_MILLIS, () -> runs.add(new Run(0, 0)));
            next(runs);
            next(runs);
        }
    }

    @Test
    void aRequestFailsIfAndOnlyIfItsTaskThrows() {
        LinkedBlockingQueue<MemberException> failures = new LinkedBlockingQueue<>();
        try (MemberExecutors.Pool pool = new ThreadExecutors().pool("pool", 1, 3)) {
            pool.execute(() -> {}, failures::add);
            Runnable faulty = () -> {
                throw new IllegalStateException("a bug");
            };
            pool.execute(faulty, failures::add);
            Runnable unlinked = () -> {
                throw new NoClassDefFoundError("Lost");
            };
            pool.execute(unlinked, failures::add);
        }
        assertThat(failures)
                .hasSize(2)
                .allSatisfy(failure -> assertThat(failure.text()).contains("see the member's log"));
    }

    private static Run next(LinkedBlockingQueue<Run> runs) throws InterruptedException {
        Run run = runs.poll(PATIENCE_SECONDS, TimeUnit.SECONDS);
        assertThat(run).isNotNull();
        return run;
    }
}
