package dev.quoin.operations.work;

import dev.quoin.api.operations.OperationException;
import dev.quoin.common.errors.SafeCaller;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Undoes a change that has failed, and waits for the member. If that fails too, the launcher ends the process. */
record Rollback(UpdateCheck check, Readiness readiness, Launcher launcher) {

    /** @param failureHandler null if the member did not depend on the change */
    void run(
            RunningOperation operation,
            Baseline before,
            @Nullable FailureHandler failureHandler,
            OperationException cause,
            SafeCaller.Task undo)
            throws OperationException {
        SafeCaller.run(
                () -> {
                    check.interruptProviders();
                    undo.run();
                    Optional<String> failure = check.verifyRollback(before, readiness::failure);
                    if (failure.isPresent()) {
                        throw new OperationException(failure.orElseThrow(), "");
                    }
                },
                thrown -> {
                    OperationException e = OperationThread.explained(operation, thrown);
                    if (failureHandler != null && !check.shuttingDown()) {
                        // The handler would intercept this failure, and the process would stay up.
                        failureHandler.end();
                        launcher.giveUp(e.reason());
                    }
                    throw new OperationException(
                            cause.reason() + "; the rollback failed too: " + e.reason(),
                            "Restart the member to return to what it ran before.",
                            e);
                });
    }
}
