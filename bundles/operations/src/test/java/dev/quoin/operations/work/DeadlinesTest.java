package dev.quoin.operations.work;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quoin.api.operations.OperationException;
import dev.quoin.api.operations.Step;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class DeadlinesTest {
    private final Deadlines deadlines =
            new Deadlines(new PluginThreads(type -> type.equals(Plugin.class.getName()) ? "example" : ""));
    private final OperationThread thread = new OperationThread(System::nanoTime, deadlines);
    private final Semaphore released = new Semaphore(0);
    private OperationPolicy policy = OperationPolicy.LOCAL;

    private static final class Plugin {
        static void start(Runnable body) {
            body.run();
        }
    }

    @AfterEach
    void release() {
        released.release();
        thread.close();
    }

    private RunningOperation begin(Runnable plugin) throws OperationException {
        return thread.begin("update", policy, operation -> {
            Plugin.start(plugin);
            deadlines.requireMet();
            return "updated";
        });
    }

    private static String end(RunningOperation operation) {
        return await().atMost(Duration.ofMinutes(1))
                .until(operation::step, Step::isLast)
                .text();
    }

    @Test
    void aCanceledPluginFailsTheOperationEvenIfItSwallowsTheInterrupt() throws Exception {
        RunningOperation operation = begin(() -> {
            while (!Thread.currentThread().isInterrupted()) {
                LockSupport.park();
            }
        });
        await().until(operation::cancel);

        assertThat(end(operation)).startsWith("example did not return from").doesNotContain("restart");
        assertThat(end(begin(() -> {}))).isEqualTo("updated");
    }

    @Test
    void aThreadThatCannotBeEndedRefusesOperationsUntilItReturns() throws Exception {
        policy = new OperationPolicy(Duration.ofMillis(1), true);

        assertThat(end(begin(released::acquireUninterruptibly))).contains("cannot be ended; restart the member");
        assertThatThrownBy(() -> begin(() -> {})).hasMessageContaining("restart the member");
        released.release();
        await().until(() -> deadlines.stuck().isEmpty());
    }

    @Test
    void aStepThatReportsProgressMayOutlastTheDeadline() throws Exception {
        policy = new OperationPolicy(Duration.ofMillis(500), true);
        RunningOperation operation = begin(released::acquireUninterruptibly);
        for (int keys = 0; keys < 100; keys++) {
            operation.now("copying", new Step.Amount(keys, 100, 0, 0, -1));
            Thread.sleep(20);
        }
        released.release();

        assertThat(end(operation)).isEqualTo("updated");
    }
}
