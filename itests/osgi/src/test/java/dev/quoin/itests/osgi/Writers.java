package dev.quoin.itests.osgi;

import dev.quoin.itests.support.Await;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/** Clients that put one new key after the other over one connection, and remember what they were told. */
final class Writers implements AutoCloseable {
    static final String PREFIX = "w/";
    private static final int WRITERS = 4;
    private static final long PAUSE_NANOS = 5_000_000;

    private final Client client;
    private final Duration pause;
    private final AtomicInteger next = new AtomicInteger();
    private final Map<String, String> acknowledged = new ConcurrentSkipListMap<>();
    private final Set<String> refusals = ConcurrentHashMap.newKeySet();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean closed;

    Writers(Client client) {
        this(client, Duration.ZERO);
    }

    /** @param pause how long each writer waits after an acknowledged put */
    Writers(Client client, Duration pause) {
        this.pause = pause;
        this.client = client;
        for (int i = 0; i < WRITERS; i++) {
            Thread thread = new Thread(this::write, "test-writer-" + i);
            thread.start();
            threads.add(thread);
        }
    }

    private void write() {
        while (!closed) {
            int number = next.incrementAndGet();
            String key = PREFIX + number;
            Status status = client.tryPut(key, "v" + number);
            if (status.isOk()) {
                acknowledged.put(key, "v" + number);
                LockSupport.parkNanos(pause.toNanos());
            } else {
                refusals.add(status.getCode() + " " + status.getDescription());
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    /** Waits until so many more writes are acknowledged than at the time of the call. */
    void awaitMore(int count) {
        int target = acknowledged.size() + count;
        Await.until(Await.LIMIT, () -> "more writes; refusals: " + refusals, () -> acknowledged.size() >= target);
    }

    /** Waits until a writer has been told this. */
    void awaitRefusal(String text) {
        Await.until(Await.LIMIT, () -> text + "; refusals: " + refusals, () -> refusals.contains(text));
    }

    /** Every key whose put was acknowledged, with its value. */
    Map<String, String> acknowledged() {
        return acknowledged;
    }

    /** What writers were told instead, each once. */
    Set<String> refusals() {
        return refusals;
    }

    @Override
    public void close() {
        finish();
    }

    /** Waits for the answers to what is under way, and writes no more. */
    void finish() {
        closed = true;
        for (Thread thread : threads) {
            try {
                thread.join(Client.PATIENCE.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
