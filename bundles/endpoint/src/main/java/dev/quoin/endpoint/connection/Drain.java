package dev.quoin.endpoint.connection;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Counts what a graceful stop waits for. Watches and other endless calls are not counted. Thread-safe.
 *
 * <p>etcd 3.7 instead waits 7 seconds for the watches at each port.
 */
public final class Drain {
    /** etcd waits for its request time-out, which is this long by default. */
    public static final int SECONDS_MAX = 7;

    /** The wait for clients to confirm a GOAWAY. Some read an idle connection only when they next use it. */
    private static final long CONFIRMATION_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicInteger connections = new AtomicInteger();

    /** One counted request or connection. Confined to its event loop. */
    public static final class Entry {
        private final AtomicInteger count;
        private boolean ended;

        private Entry(AtomicInteger count) {
            this.count = count;
            count.incrementAndGet();
        }

        /** Stops counting it. Further calls do nothing. */
        public void end() {
            if (!ended) {
                ended = true;
                count.decrementAndGet();
            }
        }
    }

    /** Counts a request until its response has been sent. */
    public Entry request() {
        return new Entry(requests);
    }

    /** Counts a connection for as long as new requests may arrive on it. */
    Entry connection() {
        return new Entry(connections);
    }

    /** Waits until nothing is counted, the time is over, or waiting is futile. Returns the number of unfinished requests. */
    public int await(BooleanSupplier futile) {
        long begun = System.nanoTime();
        for (long waited = 0; waited < TimeUnit.SECONDS.toNanos(SECONDS_MAX); waited = System.nanoTime() - begun) {
            boolean confirmed = connections.get() == 0 || waited > CONFIRMATION_NANOS_MAX;
            if ((confirmed && requests.get() == 0) || futile.getAsBoolean()) {
                break;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        return requests.get();
    }
}
