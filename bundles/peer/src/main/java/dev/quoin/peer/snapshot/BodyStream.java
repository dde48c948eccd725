package dev.quoin.peer.snapshot;

import dev.quoin.api.shares.MemoryShare;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A request body as an input stream. An event loop adds chunks, and a worker reads them. The event loop stops reading
 * from the connection while the queue between them is full.
 */
final class BodyStream extends InputStream {
    /**
     * The queue's bound: more than arrives during one sync of the received file, so that a sync does not stall the
     * sender.
     */
    private static final LongSupplier WAITING_BYTES_MAX = MemoryShare.SNAPSHOT_PARTS.limit();

    private final Queue<ByteBuffer> waiting = new ArrayDeque<>();
    private long waitingBytes;
    private boolean ended;
    private boolean finished;
    private @Nullable String aborted;
    private @Nullable Runnable resume;

    /** The chunk that is being read. Worker thread only. */
    private @Nullable ByteBuffer current;

    /** Queues a chunk. If it returns false, the caller must add no more until {@code next} has run. */
    synchronized boolean add(byte[] part, Runnable next) {
        if (finished || aborted != null || part.length == 0) {
            return true;
        }
        waiting.add(ByteBuffer.wrap(part));
        waitingBytes += part.length;
        notifyAll();
        if (waitingBytes < WAITING_BYTES_MAX.getAsLong()) {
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

    /** The next chunk; null at the end. */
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
            if (waitingBytes <= WAITING_BYTES_MAX.getAsLong() / 2) {
                go = resume;
                resume = null;
            }
        }
        if (go != null) {
            go.run();
        }
        return part;
    }

    /** Resumes a paused connection, and drops the rest of the body. */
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
