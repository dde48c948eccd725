package dev.quoin.client.connection;

import dev.quoin.common.errors.SafeCaller;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Calls the application's token supplier in the background, with a time limit, and with a pause that spares its issuer. */
final class SuppliedTokens {
    private static final String FAILURE = "cannot get an auth token: ";
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Supplier<String> supplier;
    private final Transport transport;
    private final Duration timeout;
    private volatile long askedNanos = System.nanoTime() - PAUSE_NANOS;

    SuppliedTokens(Supplier<String> supplier, Transport transport, Duration timeout) {
        this.supplier = supplier;
        this.transport = transport;
        this.timeout = timeout;
    }

    /** Whether this is the description of a call that failed because the supplier did. */
    static boolean isFailure(@Nullable String description) {
        return description != null && description.startsWith(FAILURE);
    }

    /** Completes the future with the next token. Call it again only when that future is done. */
    void fetch(CompletableFuture<String> result) {
        long pause = Math.max(0, askedNanos + PAUSE_NANOS - System.nanoTime());
        if (!timeout.isZero()) {
            Future<?> limit = transport.schedule(
                    () -> fail(result, "the supplier did not return in time", null), pause + timeout.toNanos());
            Calls.onDone(result, (token, failure) -> limit.cancel(false));
        }
        transport.runBlocking(() ->
                SafeCaller.run(() -> ask(pause, result), e -> fail(result, String.valueOf(e.getMessage()), e)));
    }

    private void ask(long pause, CompletableFuture<String> result) {
        try {
            TimeUnit.NANOSECONDS.sleep(pause);
            askedNanos = System.nanoTime();
            String token = supplier.get().strip();
            if (token.matches("[ -~]+")) {
                result.complete(token);
            } else {
                fail(result, "the supplier's token is empty or not printable ASCII", null);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            fail(result, "interrupted", e);
        }
    }

    private static void fail(CompletableFuture<String> result, String reason, @Nullable Throwable cause) {
        result.completeExceptionally(Status.UNAUTHENTICATED
                .withDescription(FAILURE + reason)
                .withCause(cause)
                .asRuntimeException());
    }
}
