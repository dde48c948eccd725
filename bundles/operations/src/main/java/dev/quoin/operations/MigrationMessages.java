package dev.quoin.operations;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.MoveProgress;
import dev.quoin.api.backend.StoreMove;
import dev.quoin.api.operations.Step.Amount;
import dev.quoin.os.FailureText;

/** The texts that report a store migration to the user. */
final class MigrationMessages {
    static final String AFTER_FAILURE = "See the member's log for details.";

    private MigrationMessages() {}

    static String doing(MoveProgress.Step step) {
        return switch (step) {
            case CHECKPOINT -> "writing a checkpoint";
            case COPY -> "copying";
            case CHECK -> "verifying the copy";
            default -> "replaying recent writes";
        };
    }

    static String done(StoreMove move) {
        return isRewriting(move) ? "the store was defragmented" : "the active backend is " + move.to();
    }

    static String givenUp(BackendException cause) {
        return FailureText.of(cause) + "; the store is unchanged";
    }

    /** Whether the store stays on its engine. */
    static boolean isRewriting(StoreMove move) {
        return move.from().equals(move.to());
    }

    static Amount amount(MoveProgress progress) {
        return new Amount(
                progress.keys(),
                progress.keysTotal(),
                progress.bytes(),
                progress.bytesPerSecond(),
                progress.millisLeft());
    }
}
