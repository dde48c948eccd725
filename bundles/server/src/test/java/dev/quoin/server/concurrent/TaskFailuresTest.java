package dev.quoin.server.concurrent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class TaskFailuresTest {

    private final TaskFailures failures = new TaskFailures();
    private boolean broken;
    private final Runnable task = failures.tracked("expiry", () -> {
        if (broken) {
            throw new IllegalStateException("injected");
        }
    });

    @Test
    void ignoresFailuresThatPass() {
        fail(TaskFailures.FAILED_RUNS_MAX - 1);
        task.run();
        fail(TaskFailures.FAILED_RUNS_MAX - 1);
        assertThat(failures.failing()).isEmpty();
    }

    @Test
    void namesATaskThatKeepsFailingUntilItSucceeds() {
        fail(TaskFailures.FAILED_RUNS_MAX);
        failures.tracked("ticks", () -> {}).run();
        assertThat(failures.failing()).isEqualTo("expiry");
        task.run();
        assertThat(failures.failing()).isEmpty();
    }

    private void fail(int runs) {
        broken = true;
        for (int i = 0; i < runs; i++) {
            assertThatThrownBy(task::run).hasMessage("injected");
        }
        broken = false;
    }
}
