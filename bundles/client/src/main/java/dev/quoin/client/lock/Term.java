package dev.quoin.client.lock;

import dev.quoin.client.connection.Calls;
import dev.quoin.client.reconcile.Failures;
import dev.quoin.common.errors.SafeCaller;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Runs the application's callbacks for one period of leadership, on threads that may block. Thread-safe. */
final class Term {
    final Hold hold;

    private final Candidacy.Callbacks callbacks;
    private final CompletableFuture<Void> gainedReturned = new CompletableFuture<>();
    private @Nullable Thread inGained;
    private @Nullable Thread inLost;
    private boolean begun;
    private boolean ended;

    Term(Hold hold, Candidacy.Callbacks callbacks) {
        this.hold = hold;
        this.callbacks = callbacks;
    }

    synchronized boolean runsOn(Thread thread) {
        return thread.equals(inGained) || thread.equals(inLost);
    }

    /** Calls {@code onGained}, unless the term is over already. If that throws, the term ends. */
    void begin() {
        synchronized (this) {
            if (ended || !hold.isHeld()) {
                return;
            }
            begun = true;
            inGained = Thread.currentThread();
        }
        try {
            SafeCaller.run(() -> callbacks.onGained().run(hold), e -> hold.lose(Failures.thrownBy("onGained", e)));
        } finally {
            synchronized (this) {
                inGained = null;
            }
            gainedReturned.complete(null);
        }
    }

    /** Interrupts {@code onGained} and calls {@code onLost}. It returns when both have. */
    @SuppressWarnings(
            "Interruption") // The thread is the client's own, and is in the callback while the field names it.
    void end(Duration patience) {
        synchronized (this) {
            ended = true;
            if (!begun) {
                return;
            }
            inLost = Thread.currentThread();
            if (inGained != null) {
                inGained.interrupt();
            }
        }
        Calls.awaitQuietly(gainedReturned, patience);
        if (!gainedReturned.isDone()) {
            // onGained may be waiting for what onLost does. It may also be starting something that onLost must stop
            // afterwards.
            callLost();
            gainedReturned.join();
        }
        callLost();
    }

    private void callLost() {
        SafeCaller.run(callbacks.onLost()::run, e -> callbacks.failures().reportEach(Failures.thrownBy("onLost", e)));
    }
}
