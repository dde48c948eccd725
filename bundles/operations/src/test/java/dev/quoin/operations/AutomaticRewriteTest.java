package dev.quoin.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.operations.Operation;
import dev.quoin.api.operations.OperationException;
import dev.quoin.api.operations.Step.Outcome;
import dev.quoin.operations.work.OperationPolicy;
import dev.quoin.operations.work.RunningOperation;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class AutomaticRewriteTest {
    private final List<RunningOperation> begun = new ArrayList<>();
    private boolean serving = true;
    private boolean needed = true;
    private boolean busy;
    private boolean failing;
    private long nanos;
    private final AutomaticRewrite rewrites =
            new AutomaticRewrite(() -> serving, this::demanded, this::begin, () -> nanos);

    private boolean demanded() throws IOException {
        if (failing) {
            throw new IOException("the bundle vault cannot inspect the data directory");
        }
        return needed;
    }

    private Operation begin() throws OperationException {
        if (busy) {
            throw new OperationException("busy", "");
        }
        RunningOperation operation = new RunningOperation("rewrite", OperationPolicy.LOCAL, () -> nanos);
        begun.add(operation);
        return operation;
    }

    private void end(Outcome outcome) {
        begun.get(begun.size() - 1).end(outcome, "ended", "");
        rewrites.look();
    }

    private void assertPauses(Duration pause) {
        int before = begun.size();
        nanos += pause.toNanos() - 1;
        rewrites.look();
        assertThat(begun).hasSize(before);
        nanos++;
        rewrites.look();
        assertThat(begun).hasSize(before + 1);
    }

    @Test
    void beginsOnceWhenItIsNeededAndTheMemberServesAndIsIdle() {
        needed = false;
        rewrites.look();
        needed = true;
        serving = false;
        rewrites.look();
        serving = true;
        busy = true;
        rewrites.look();
        assertThat(begun).isEmpty();

        busy = false;
        rewrites.look();
        rewrites.look();
        needed = false;
        end(Outcome.DONE);
        nanos += AutomaticRewrite.PAUSE_MAX.toNanos();
        rewrites.look();
        assertThat(begun).hasSize(1);
        assertThat(rewrites.problems()).isEmpty();
    }

    @Test
    void aFailureIsAProblemAndIsRetriedAfterLongerAndLongerPauses() {
        rewrites.look();
        for (long seconds : new long[] {5, 10, 20, 40, 80, 160, 320, 640, 1280, 2560, 3600, 3600}) {
            end(Outcome.FAILED);
            assertThat(rewrites.problems()).singleElement().asString().contains("run quoin rewrite");
            assertPauses(Duration.ofSeconds(seconds));
        }
        needed = false;
        end(Outcome.DONE);
        assertThat(rewrites.problems()).isEmpty();
    }

    @Test
    void anInspectorThatFailsIsAProblemAndNeitherYesNorNo() {
        failing = true;
        rewrites.look();
        assertThat(begun).isEmpty();
        assertThat(rewrites.problems()).singleElement().asString().contains("the bundle vault");

        failing = false;
        rewrites.look();
        assertThat(rewrites.problems()).isEmpty();
        end(Outcome.CANCELLED);
        failing = true;
        rewrites.look();
        assertThat(rewrites.problems()).hasSize(2);
        failing = false;
        assertPauses(AutomaticRewrite.PAUSE_MAX);
    }

    @ParameterizedTest
    @EnumSource(names = {"CANCELLED", "DONE"})
    void oneThatWasCanceledOrHasNotHelpedIsNotRepeatedSoon(Outcome outcome) {
        rewrites.look();
        end(outcome);
        assertPauses(AutomaticRewrite.PAUSE_MAX);
    }

    @Test
    void theCommandFollowsTheAttemptInProgressAndOtherwiseDoesNotWaitForThePause() throws OperationException {
        rewrites.look();
        assertThat(rewrites.joinOrBegin()).isSameAs(begun.get(0));
        end(Outcome.CANCELLED);
        assertThat(rewrites.joinOrBegin()).isSameAs(begun.get(1));
    }
}
