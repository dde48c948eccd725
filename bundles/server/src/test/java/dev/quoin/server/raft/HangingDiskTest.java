package dev.quoin.server.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.env.SystemClock;
import dev.quoin.server.concurrent.SerialExecutor;
import dev.quoin.server.concurrent.ThreadExecutors;
import dev.quoin.server.fixture.ForgetfulLog;
import dev.quoin.server.fixture.NobodyListens;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HangingDiskTest {

    private final CountDownLatch reached = new CountDownLatch(1);
    private final CountDownLatch released = new CountDownLatch(1);
    private final ThreadExecutors executors = new ThreadExecutors(Duration.ofMillis(50));

    /** A log whose disk does not answer. */
    private final ForgetfulLog log = new ForgetfulLog() {
        @Override
        public void save(HardState hardState, List<Entry> entries) {
            hang();
        }
    };

    @Test
    void closingWaitsForABoundedTimeAndLeavesTheLogOpen() throws Exception {
        LogWriter writer =
                new LogWriter(log, snapshot -> {}, new DiskStall(new SystemClock(), 1_000), false, executors);
        CountDownLatch persisted = new CountDownLatch(1);
        writer.start(new NobodyListens());
        writer.saveThen(new HardState(1, 1, 1), List.of(), persisted::countDown);
        reached.await();

        writer.close(true, null);
        assertThat(log.closed()).isFalse();

        released.countDown();
        persisted.await();
    }

    @Test
    void theLogStaysOpenWhileAnotherExecutorHangsInIt() throws Exception {
        LogWriter writer =
                new LogWriter(log, snapshot -> {}, new DiskStall(new SystemClock(), 1_000), false, executors);
        writer.start(new NobodyListens());
        writer.close(false, null);
        assertThat(log.closed()).isFalse();
    }

    /** Some file systems take half a second for a few old segments. */
    @Test
    void theLogIsWrittenWhileOldSegmentsAreDeleted() throws Exception {
        ForgetfulLog slow = new ForgetfulLog() {
            @Override
            public int purge(int keep) {
                hang();
                return 1;
            }
        };
        LogWriter writer =
                new LogWriter(slow, snapshot -> {}, new DiskStall(new SystemClock(), 1_000), false, executors);
        SerialExecutor snapshots = executors.serial("deleting", () -> {});
        snapshots.start(e -> {});
        FutureTask<Integer> deleting = new FutureTask<>(() -> writer.release(1, 1));
        snapshots.submit(deleting);
        reached.await();
        writer.postpone(new HardState(1, 1, 1));
        writer.save(new HardState(1, 1, 2), List.of());
        assertThat(deleting).isNotDone();
        released.countDown();
        assertThat(deleting.get()).isEqualTo(1);
        snapshots.close();
    }

    @Test
    void anExecutorSaysWhetherItHasEnded() throws Exception {
        SerialExecutor executor = executors.serial("hanging", () -> {});
        executor.start(e -> {});
        executor.submit(this::hang);
        reached.await();
        executor.close();
        assertThat(executor.ended()).isFalse();
        released.countDown();
        while (!executor.ended()) {
            executor.close();
        }
    }

    private void hang() {
        reached.countDown();
        try {
            released.await(20, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
