package dev.quoin.proxy.grpc.call;

import dev.quoin.client.Client;
import dev.quoin.client.Lease;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A lease of the proxy's own that is granted again whenever it is lost. */
public final class Session implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Session.class);
    private static final long RETRY_MILLIS = 1_000;
    private static final long REVOKE_MILLIS_MAX = 1_000;

    private final Client client;
    private final ScheduledExecutorService timer;
    private final Duration ttl;
    private final Function<Lease, CompletableFuture<?>> setUp;
    private final AtomicBoolean started = new AtomicBoolean();
    private volatile @Nullable Lease lease;
    private volatile boolean closed;

    /**
     * Creates a session that is not started.
     *
     * @param setUp runs for each new lease; if it fails, the lease is revoked and another is granted
     */
    public Session(
            Client client, ScheduledExecutorService timer, Duration ttl, Function<Lease, CompletableFuture<?>> setUp) {
        this.client = client;
        this.timer = timer;
        this.ttl = ttl;
        this.setUp = setUp;
    }

    public void start() {
        if (started.compareAndSet(false, true)) {
            grant();
        }
    }

    private void grant() {
        if (closed) {
            return;
        }
        Futures.onDone(client.lease(ttl).thenCompose(this::hold), (ignored, failure) -> {
            if (!closed) {
                LOG.atWarn()
                        .addKeyValue("error", failure == null ? "the lease ended" : failure.getMessage())
                        .log("session expired; creating a new session");
                var unused = revoke();
                Futures.onDone(Futures.after(timer, RETRY_MILLIS), (elapsed, never) -> grant());
            }
        });
    }

    private CompletableFuture<Void> hold(Lease granted) {
        lease = granted;
        return setUp.apply(granted).thenCompose(ready -> granted.done());
    }

    private CompletableFuture<?> revoke() {
        Lease current = lease;
        lease = null;
        return current == null ? CompletableFuture.completedFuture(null) : current.revoke();
    }

    /** Revokes the lease, so that other clients need not wait for it to expire. */
    @Override
    public void close() {
        closed = true;
        try {
            revoke().get(REVOKE_MILLIS_MAX, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.atInfo().addKeyValue("ttl", ttl).log("could not revoke the proxy's lease; it will expire");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
