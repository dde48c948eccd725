package dev.quoin.itests.operations.torture;

import java.io.IOException;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Repeats one step on a thread of its own. After every fault it has to make progress again. */
abstract class Client {
    private static final long RETRY_MILLIS = 400;

    private final String name;
    private final AtomicLong successes = new AtomicLong();
    private volatile String lastError = "none";
    private volatile boolean stopping;
    private volatile boolean closed;

    Client(String name) {
        this.name = name;
    }

    /** Paces itself. Any unchecked exception is a violation. */
    abstract void step() throws Retry, IOException, InterruptedException;

    /** Tells later whether the client has made progress since this call. */
    BooleanSupplier progress() {
        long before = successes();
        return () -> successes() > before;
    }

    final void run(Findings findings) {
        try {
            while (!stopping) {
                attempt(findings);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void attempt(Findings findings) throws InterruptedException {
        try {
            step();
            return;
        } catch (Retry e) {
            lastError = Instant.now() + " " + e.getMessage();
        } catch (IOException | RuntimeException | AssertionError e) {
            if (!closed) {
                findings.add(name, e);
            }
        }
        Thread.sleep(RETRY_MILLIS);
    }

    /** The current step is the last. */
    final void stop() {
        stopping = true;
    }

    /** The test is over: errors no longer count. */
    void close() {
        closed = true;
        stop();
    }

    final boolean isClosed() {
        return closed;
    }

    /** Notes that a Go process ended for a reason for which it would with etcd too. */
    final void excuse(String reason) {
        Journal.show(name + " is started again after: " + reason);
    }

    final void succeeded() {
        successes.incrementAndGet();
    }

    final long successes() {
        return successes.get();
    }

    final String name() {
        return name;
    }

    @Override
    public String toString() {
        return name + " (" + successes() + " successes, last error: " + lastError + ")";
    }
}
