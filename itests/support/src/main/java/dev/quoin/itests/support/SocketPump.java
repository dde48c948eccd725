package dev.quoin.itests.support;

import java.io.IOException;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Copies one direction of a connection over a {@link Link}. It goes on reading while earlier bytes are in flight, so the
 * latency does not add up from one read to the next.
 */
final class SocketPump {
    private static final int READ_BYTES = 64 << 10;

    /** Smaller on a limited link, so that the connections take turns often. */
    private static final int LIMITED_READ_BYTES = 16 << 10;

    /** The most bytes in flight, like a TCP window. */
    private static final int WINDOW_BYTES = 4 << 20;

    /** How far ahead a connection reserves bandwidth, so that a thread that wakes late does not leave the link idle. */
    private static final long RESERVE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Socket from;
    private final Socket to;
    private final Link link;
    private final Semaphore window = new Semaphore(WINDOW_BYTES);
    private final ExecutorService writer = Executors.newSingleThreadExecutor(work -> {
        Thread thread = new Thread(work, "relay-writer");
        thread.setDaemon(true);
        return thread;
    });

    SocketPump(Socket from, Socket to, Link link) {
        this.from = from;
        this.to = to;
        this.link = link;
    }

    /** Waits for the round trip that TCP's handshake would take. */
    static void awaitHandshake(Link there, Link back) {
        sleepUntil(System.nanoTime() + there.latencyNanos() + back.latencyNanos());
    }

    /** Copies until the input ends or fails, and returns when that end has crossed the link behind all bytes. */
    void run() throws IOException, InterruptedException {
        byte[] buffer = new byte[READ_BYTES];
        try {
            for (int count = read(buffer); count >= 0; count = read(buffer)) {
                link.awaitRelease();
                send(buffer, count);
            }
        } finally {
            writer.shutdown();
            sleepUntil(System.nanoTime() + link.latencyNanos());
            window.acquire(WINDOW_BYTES);
        }
    }

    private int read(byte[] buffer) throws IOException {
        return from.getInputStream().read(buffer, 0, link.isLimited() ? LIMITED_READ_BYTES : READ_BYTES);
    }

    private void send(byte[] buffer, int count) throws IOException, InterruptedException {
        if (link.latencyNanos() == 0 && !link.isLimited() && window.availablePermits() == WINDOW_BYTES) {
            to.getOutputStream().write(buffer, 0, count);
            return;
        }
        window.acquire(count);
        byte[] bytes = Arrays.copyOf(buffer, count);
        long sent = link.transmit(count, System.nanoTime());
        long arrival = sent + link.latencyNanos();
        writer.execute(() -> deliver(bytes, arrival));
        sleepUntil(sent - RESERVE_NANOS);
    }

    private void deliver(byte[] bytes, long arrival) {
        try {
            sleepUntil(arrival);
            to.getOutputStream().write(bytes);
        } catch (IOException e) {
            // This makes the read in run() fail.
            PeerProxy.closeQuietly(from);
        } finally {
            window.release(bytes.length);
        }
    }

    private static void sleepUntil(long nanos) {
        for (long left = nanos - System.nanoTime(); left > 0; left = nanos - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
