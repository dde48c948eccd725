package dev.quoin.server.admission;

import java.util.concurrent.CompletableFuture;

/** Why a request of another member cannot be granted now. The message is for that member's operator. */
final class Refusal extends Exception {
    private static final long serialVersionUID = 1L;

    Refusal(String reason) {
        super(reason, null, false, false);
    }

    static <T> CompletableFuture<T> because(String reason) {
        return CompletableFuture.failedFuture(new Refusal(reason));
    }
}
