package dev.quoin.server.bootstrap;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import dev.quoin.server.config.DiscoverySource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * The waits of a member that looks for its cluster. Its thread is never interrupted, so each short wait first checks {@code closing}.
 *
 * @param closing whether the start is no longer wanted
 */
public record StartWaits(DiscoverySource source, BooleanSupplier closing) {
    static final long POLL_MILLIS = 100;

    /** A member whose port is taken must not add itself, nor replace the member that has the port. */
    public void awaitPorts() throws BootException {
        while (!source.portsAreOpen()) {
            pause(POLL_MILLIS);
        }
    }

    public void pause(long millis) throws BootException {
        for (long waited = 0; waited < millis; waited += POLL_MILLIS) {
            poll(new CompletableFuture<>());
        }
    }

    public <T> T await(CompletableFuture<T> result) throws BootException {
        try {
            Optional<T> found = Optional.empty();
            while (found.isEmpty()) {
                found = poll(result);
            }
            return found.get();
        } finally {
            result.cancel(true);
        }
    }

    @CanIgnoreReturnValue
    private <T> Optional<T> poll(CompletableFuture<T> result) throws BootException {
        if (closing.getAsBoolean()) {
            throw new BootException("the member was stopped while it looked for its cluster");
        }
        try {
            return Optional.of(result.get(POLL_MILLIS, TimeUnit.MILLISECONDS));
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new BootException(String.valueOf(requireNonNull(e.getCause()).getMessage()), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new BootException("discovery was interrupted", e);
        }
    }
}
