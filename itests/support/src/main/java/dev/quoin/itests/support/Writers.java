package dev.quoin.itests.support;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Threads that put one new key after the other, and remember which puts were acknowledged.
 *
 * @param <V> what the test expects to read back for a key, such as its value or its revision
 */
public final class Writers<V> implements AutoCloseable {
    private static final long REFUSED_PAUSE_NANOS_MIN = 5_000_000;

    /** One put, through the client that the test is about. */
    @FunctionalInterface
    public interface Put<V> {
        /**
         * Puts a key, and returns what the test expects to read back.
         *
         * @param writer the number of the calling thread, from 0
         * @throws IOException if the put was not acknowledged; the message is kept as a refusal
         */
        V put(int writer, String key) throws IOException;
    }

    private final String prefix;
    private final long pauseNanos;
    private final Put<V> put;
    private final AtomicInteger next = new AtomicInteger();
    private final Map<String, V> acknowledged = new ConcurrentSkipListMap<>();
    private final Set<String> refusals = ConcurrentHashMap.newKeySet();
    private final List<CompletableFuture<Void>> threads = new ArrayList<>();
    private volatile boolean closed;

    /** Starts the threads. Each key is the prefix and a number, and each thread pauses after each put. */
    public Writers(String prefix, int count, Duration pause, Put<V> put) {
        this.prefix = prefix;
        this.pauseNanos = pause.toNanos();
        this.put = put;
        for (int i = 0; i < count; i++) {
            int writer = i;
            threads.add(CompletableFuture.runAsync(
                    () -> write(writer), task -> new Thread(task, "test-writer-" + writer).start()));
        }
    }

    private void write(int writer) {
        while (!closed) {
            String key = prefix + next.incrementAndGet();
            try {
                acknowledged.put(key, put.put(writer, key));
                LockSupport.parkNanos(pauseNanos);
            } catch (IOException refused) {
                refusals.add(String.valueOf(refused.getMessage()));
                LockSupport.parkNanos(Math.max(pauseNanos, REFUSED_PAUSE_NANOS_MIN));
            }
        }
    }

    /** Waits until so many more puts are acknowledged than at the time of the call. */
    public void awaitMore(int count) {
        int target = acknowledged.size() + count;
        Await.until(Await.LIMIT, () -> "more writes; refusals: " + refusals, () -> hasAcknowledged(target));
    }

    /** Tells whether so many puts are acknowledged in all. Throws the unchecked exception that has ended a thread, if there is one. */
    public boolean hasAcknowledged(int count) {
        threads.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
        return acknowledged.size() >= count;
    }

    /** Tells whether an unchecked exception has ended a thread. */
    public boolean hasFailed() {
        return threads.stream().anyMatch(CompletableFuture::isCompletedExceptionally);
    }

    /** Waits until a put has been refused with this text. */
    public void awaitRefusal(String text) {
        Await.until(Await.LIMIT, () -> text + "; refusals: " + refusals, () -> refusals.contains(text));
    }

    /** Every key whose put was acknowledged. The map grows while the threads run. */
    public Map<String, V> acknowledged() {
        return acknowledged;
    }

    /** What the threads were told instead, each text once. */
    public Set<String> refusals() {
        return refusals;
    }

    /** As {@link #close}, and throws the unchecked exception that has ended a thread, if there is one. */
    public void finish() {
        close();
        threads.forEach(CompletableFuture::join);
    }

    /** Writes no more, and waits for the answers to the puts that are under way. */
    @Override
    public void close() {
        closed = true;
        Await.until("the writers to end", () -> threads.stream().allMatch(CompletableFuture::isDone));
    }
}
