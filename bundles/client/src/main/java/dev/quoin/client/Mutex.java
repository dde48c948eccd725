package dev.quoin.client;

import dev.quoin.client.connection.Calls;
import dev.quoin.client.lock.Acquisition;
import dev.quoin.client.lock.ClaimFuture;
import dev.quoin.client.lock.Patience;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

/**
 * A distributed lock, from {@link Client#mutex}. Each acquisition has a lease of its own, so it excludes other threads as well as
 * other processes, {@code etcdctl lock} and Go's {@code concurrency.Mutex}. Callers get the lock in order of arrival. It is not
 * reentrant, but {@link #asLock} is. Thread-safe.
 *
 * <pre>{@code
 * try (Ownership held = client.mutex("jobs").lock()) {
 *     held.put("report", "done").join();
 * }
 * }</pre>
 *
 * <p>At most 8 of a client's requests for a name stand in the cluster's queue. The others wait in this process, in their order.
 * While some wait there, the place of one that gives up goes to the next with the same TTL, namespace and interceptors.
 *
 * <p>A caller waits through outages. It gets a {@link io.grpc.StatusRuntimeException} if the server refuses, for example for a
 * missing permission, or if the client is closed.
 */
public final class Mutex {

    private final Client client;
    private final Acquisition.Target target;
    private final ReentrantMutex reentrant;

    Mutex(Client client, Acquisition.Target target) {
        this.client = client;
        this.target = target;
        reentrant = new ReentrantMutex(
                this, client.store.prefix.concat(target.keys().prefix()), client.threadHolds);
    }

    /** Waits for the lock. An interrupt withdraws the request. */
    public Ownership lock() throws InterruptedException {
        return await(Patience.unlimited()).orElseThrow();
    }

    /**
     * Takes the lock if nobody holds it or waits for it.
     *
     * @throws io.grpc.StatusRuntimeException with {@code UNAVAILABLE} if the cluster does not answer in 5 seconds
     */
    public Optional<Ownership> tryLock() throws InterruptedException {
        return await(Patience.atMost(0));
    }

    /**
     * Waits a limited time for the lock, and withdraws the request if the result is empty. With less than a second, it
     * writes nothing and takes no place in the queue until the holder that it has found has left.
     *
     * @param timeout the longest wait, which includes two writes to the cluster; zero or less means {@link #tryLock()}
     * @throws io.grpc.StatusRuntimeException with {@code UNAVAILABLE} if the time has run out while the calls to the cluster failed
     */
    public Optional<Ownership> tryLock(Duration timeout) throws InterruptedException {
        return await(Patience.atMost(TimeUnit.NANOSECONDS.convert(timeout)));
    }

    /**
     * Requests the lock without blocking. Cancelling this future, or letting it time out with {@code orTimeout}, withdraws the
     * request. Doing that to a future that is derived from it does not.
     */
    public CompletableFuture<Ownership> lockAsync() {
        return ClaimFuture.start(
                target::acquire,
                client.store.transport::dispatch,
                hold -> new Ownership(client, hold),
                Patience.unlimited());
    }

    /**
     * Returns this lock as a {@link Lock}, which belongs to a thread and is reentrant, also across the mutexes that one client has
     * for one name. If the lock is lost, its thread is interrupted, unless the client was closed. Then {@code unlock} clears that
     * interrupt, and it and a further {@code lock} throw an {@link IllegalMonitorStateException}.
     * It has no conditions. A {@code tryLock} of less than a second takes a free lock even if that needs longer, unless
     * the cluster leaves a step unanswered for a second. The client's first connection is given 5 seconds, once.
     */
    public Lock asLock() {
        return reentrant;
    }

    /** Returns what the current thread has acquired through {@link #asLock} and not yet unlocked, with its fencing token. */
    public Optional<Ownership> currentOwnership() {
        return reentrant.current();
    }

    /** The future completes on the event loop, so a caller may wait for it on the client's executor. */
    CompletableFuture<Ownership> request(Patience patience) {
        return ClaimFuture.start(
                claim -> target.acquire(claim, patience.isBrief()),
                Runnable::run,
                hold -> new Ownership(client, hold),
                patience);
    }

    Optional<Ownership> awaitHolder(long nanos) throws InterruptedException {
        return await(Patience.forHolder(nanos, client.store.connection.endpoints.firstConnection.remainingNanos()));
    }

    Optional<Ownership> await(Patience patience) throws InterruptedException {
        return await(request(patience), patience);
    }

    static Optional<Ownership> await(CompletableFuture<Ownership> request, Patience patience)
            throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        Calls.onDone(request, (owner, failure) -> done.countDown());
        try {
            boolean over;
            do {
                over = done.await(patience.remainingNanos(), TimeUnit.NANOSECONDS);
            } while (!over && patience.remainingNanos() > 0);
        } catch (InterruptedException e) {
            if (!request.cancel(false) && !request.isCompletedExceptionally()) {
                var unused = request.join().release();
            }
            throw e;
        }
        // The lock may have been granted just now.
        if (!request.cancel(false)) {
            return Optional.of(Calls.join(request));
        }
        Optional<Status> unanswered = patience.unanswered();
        if (unanswered.isPresent()) {
            throw unanswered.get().asRuntimeException();
        }
        return Optional.empty();
    }
}
