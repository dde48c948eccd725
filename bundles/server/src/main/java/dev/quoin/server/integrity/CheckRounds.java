package dev.quoin.server.integrity;

import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the rounds of one corruption check, one at a time. A round is a future, so the next one can start however it ends. State
 * that only rounds touch needs no lock. Any thread.
 */
final class CheckRounds {
    /** A round that has nothing left to do. */
    static final CompletableFuture<Void> DONE = CompletableFuture.allOf();

    private static final Logger LOG = LoggerFactory.getLogger(CheckRounds.class);

    private final String failureMessage;
    private final AtomicBoolean running = new AtomicBoolean();

    /** @param failureMessage logged when a round fails, unless it was canceled */
    CheckRounds(String failureMessage) {
        this.failureMessage = failureMessage;
    }

    /** Starts a round, unless the last one is still running. Does not block. */
    void start(Supplier<CompletableFuture<Void>> round) {
        if (running.compareAndSet(false, true)) {
            var unused = DONE.thenCompose(done -> round.get()).whenComplete((done, failure) -> {
                running.set(false);
                if (failure != null && !(failure.getCause() instanceof CancellationException)) {
                    LOG.atWarn().setCause(failure.getCause()).log(failureMessage);
                }
            });
        }
    }
}
