package dev.quoin.operations;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.MoveProgress;
import dev.quoin.api.backend.StoreMove;
import dev.quoin.api.operations.Step.Amount;

/** How a move of the store is told to a person. */
final class MoveWords {
    static final String AFTER_FAILURE = "The log of the member says more.";

    private MoveWords() {}

    static String doing(MoveProgress.Step step) {
        return switch (step) {
            case CHECKPOINT -> "a checkpoint is written";
            case COPY -> "copies";
            case CHECK -> "compares the copy";
            default -> "catches up with what was written meanwhile";
        };
    }

    static String done(StoreMove move) {
        return isRewriting(move) ? "the store was rewritten" : "the member's state is on " + move.to();
    }

    static String givenUp(BackendException cause) {
        return cause.getMessage() + "; the store is as it was";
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
