package dev.quoin.peer.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * A request's body as a stream. An event loop adds its parts and a worker reads them; what waits between the two is bounded by
 * making the first wait.
 */
final class BodyStream extends InputStream {
    /** More than comes in while some megabytes of it are synced, so that the sender need not wait for the disk each time. */
    private static final long WAITING_BYTES_MAX =
            Math.min(16 << 20, Runtime.getRuntime().maxMemory() / 32);

    private static final long WAITING_BYTES_LOW = WAITING_BYTES_MAX / 2;

    private final Queue<ByteBuffer> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private boolean ended;
    private boolean finished;
    private @Nullable String aborted;
    private @Nullable Runnable resume;

    /** The part that is being read; the worker's. */
    private @Nullable ByteBuffer current;

    /** Takes a part; false where the next should wait for {@code next}. */
    synchronized boolean add(byte[] part, Runnable next) {
        if (finished || aborted != null || part.length == 0) {
            return true;
        }
        waiting.add(ByteBuffer.wrap(part));
        waitingBytes += part.length;
        notifyAll();
        if (waitingBytes < WAITING_BYTES_MAX) {
            return true;
        }
        resume = next;
        return false;
    }

    synchronized void end() {
        ended = true;
        notifyAll();
    }

    synchronized void abort(String reason) {
        if (aborted == null && !ended) {
            aborted = reason;
            notifyAll();
        }
    }

    @Override
    public int read() throws IOException {
        ByteBuffer part = unread();
        return part == null ? -1 : part.get() & 0xff;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        ByteBuffer part = unread();
        if (part == null) {
            return -1;
        }
        int count = Math.min(length, part.remaining());
        part.get(target, offset, count);
        return count;
    }

    /** The next bytes without a copy; null at the end. */
    @Nullable
    ByteBuffer take() throws IOException {
        ByteBuffer part = unread();
        current = null;
        return part;
    }

    private @Nullable ByteBuffer unread() throws IOException {
        if (current == null || !current.hasRemaining()) {
            current = next();
        }
        return current;
    }

    /** The next part; null at the end. */
    private @Nullable ByteBuffer next() throws IOException {
        Runnable go = null;
        ByteBuffer part;
        synchronized (this) {
            try {
                while (waiting.isEmpty() && !ended && aborted == null) {
                    wait();
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IOException("stopped", e);
            }
            if (aborted != null) {
                throw new IOException(aborted);
            }
            part = waiting.poll();
            waitingBytes -= part == null ? 0 : part.remaining();
            if (waitingBytes <= WAITING_BYTES_LOW) {
                go = resume;
                resume = null;
            }
        }
        if (go != null) {
            go.run();
        }
        return part;
    }

    /** Lets a sender that waits go on: what it sends is no longer kept. */
    @Override
    public void close() {
        Runnable go;
        synchronized (this) {
            finished = true;
            waiting.clear();
            go = resume;
            resume = null;
        }
        if (go != null) {
            go.run();
        }
    }
}
