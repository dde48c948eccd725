package dev.quoin.peer.stream;

import dev.quoin.api.endpoint.HttpResponder.HttpBody;
import dev.quoin.api.peer.LocalPeer;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.peer.wire.Chunk;
import dev.quoin.peer.wire.FrameEncoder;
import dev.quoin.peer.wire.Outgoing;
import dev.quoin.peer.wire.StreamType;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one stream to another member, as the response to that member's GET request. Messages are queued until the
 * connection is writable, and encoded in batches on its event loop. Thread-safe and non-blocking.
 */
public final class StreamWriter {
    private static final Logger LOG = LoggerFactory.getLogger(StreamWriter.class);
    private static final int MESSAGES_WAITING_MAX = 4_096;

    /**
     * More than a leader has in flight to a follower, because an overflow on a slow link would make it send all of that again.
     * Messages without entries, such as heartbeats and votes, are limited only in number.
     */
    private static final LongSupplier BYTES_WAITING_MAX = MemoryShare.PEER_QUEUE.limit();

    /** A message of any size is taken while no more than this part of the limit waits. */
    private static final int SMALL_PART = 16;

    /** The bytes written between two checks that the connection is writable. */
    private static final int BATCH_BYTES = 256 << 10;

    /** The result of {@link #offer}. */
    public enum Offer {
        TAKEN,
        /** No connection is attached to this stream. */
        DETACHED,
        /** The queue is full. */
        FULL
    }

    private static final class Attached {
        final HttpBody body;
        final FrameEncoder encoder;

        /** The encoded bytes that are not written yet. Confined to the connection's event loop. */
        final Queue<ByteBuffer> unwritten = new ArrayDeque<>();

        /** When the connection became unwritable; 0 while it is writable. Confined to its event loop. */
        long stuckSinceNanos;

        Attached(HttpBody body, FrameEncoder encoder) {
            this.body = body;
            this.encoder = encoder;
        }
    }

    private final StreamType type;
    private final long local;
    private final long stuckNanosMax;
    private final long remote;
    private final PeerStatus status;
    private final PeerMeters meters;
    private final Runnable unreachable;

    private final Deque<Outgoing> queue = new ArrayDeque<>();
    private long queuedBytes;
    private boolean draining;
    private @Nullable Attached attached;
    private boolean closed;

    /** @param unreachable runs when the connection is lost with messages still queued */
    public StreamWriter(
            StreamType type, LocalPeer local, long remote, PeerStatus status, PeerMeters meters, Runnable unreachable) {
        this.type = type;
        this.local = local.memberId();
        this.stuckNanosMax = TimeUnit.MILLISECONDS.toNanos(local.writeMillis());
        this.remote = remote;
        this.status = status;
        this.meters = meters;
        this.unreachable = unreachable;
    }

    /** Queues a message behind the earlier ones. */
    public Offer offer(Outgoing message) {
        Attached to;
        synchronized (queue) {
            to = attached;
            if (to == null) {
                return Offer.DETACHED;
            }
            Outgoing last = queue.peekLast();
            if (last != null && Outgoing.sameAppend(message.message(), last.message())) {
                return Offer.TAKEN;
            }
            long bytesMax = BYTES_WAITING_MAX.getAsLong();
            boolean full = queue.size() >= MESSAGES_WAITING_MAX
                    || (!message.message().entries().isEmpty()
                            && queuedBytes > bytesMax / SMALL_PART
                            && queuedBytes + message.bytes() > bytesMax);
            if (full) {
                return Offer.FULL;
            }
            queue.add(message);
            queuedBytes += message.bytes();
            if (draining) {
                return Offer.TAKEN;
            }
            draining = true;
        }
        run(to, () -> drain(to));
        return Offer.TAKEN;
    }

    /** Writes to this connection from now on, and ends the previous one. */
    public void attach(HttpBody body) {
        Attached next = new Attached(body, type.encoder());
        Attached before;
        synchronized (queue) {
            if (closed) {
                before = next;
            } else {
                before = attached;
                clear();
                attached = next;
            }
        }
        if (before == next) {
            end(next);
            return;
        }
        if (before != null) {
            end(before);
            log("closed TCP streaming connection with remote peer");
        }
        status.activate();
        log("established TCP streaming connection with remote peer");
    }

    /** Whether the other member reads this stream on a connection that is still open. */
    public boolean isAttached() {
        synchronized (queue) {
            return attached != null && attached.body.open();
        }
    }

    /** Sends a stream heartbeat. Must be called more often than the other member's read timeout. */
    public void heartbeat() {
        Attached to;
        synchronized (queue) {
            to = attached;
        }
        if (to != null) {
            run(to, () -> sayAlive(to));
        }
    }

    /** Ends the stream and drops the queued messages. */
    public void close() {
        Attached last;
        synchronized (queue) {
            closed = true;
            last = attached;
            attached = null;
            clear();
        }
        if (last != null) {
            end(last);
            log("stopped TCP streaming connection with remote peer");
        }
    }

    /** Runs a task on the connection's event loop, in order with the others. */
    private void run(Attached to, Runnable task) {
        try {
            to.body.execute(task);
        } catch (RejectedExecutionException e) {
            lost(to, "write");
        }
    }

    private void end(Attached gone) {
        run(gone, gone.body::end);
    }

    private void sayAlive(Attached to) {
        if (!to.body.open()) {
            lost(to, "heartbeat");
            return;
        }
        if (to.stuckSinceNanos != 0 && System.nanoTime() - to.stuckSinceNanos > stuckNanosMax) {
            lost(to, "write");
            to.body.end();
            return;
        }
        synchronized (queue) {
            if (attached != to || draining) {
                return;
            }
        }
        Chunk chunk = new Chunk(64);
        to.encoder.heartbeat(chunk);
        meters.sent(chunk.size());
        to.body.write(chunk.take());
    }

    private void drain(Attached to) {
        to.stuckSinceNanos = 0;
        while (true) {
            if (!to.body.open()) {
                lost(to, "write");
                return;
            }
            boolean more = to.unwritten.isEmpty() ? encodeBatch(to) : isCurrent(to);
            if (!more) {
                return;
            }
            if (!to.body.write(takeSlice(to.unwritten))) {
                // Never 0, which means that the connection is writable.
                to.stuckSinceNanos = System.nanoTime() | 1;
                to.body.onWritable(() -> drain(to));
                return;
            }
        }
    }

    private boolean isCurrent(Attached to) {
        synchronized (queue) {
            return attached == to;
        }
    }

    /** Encodes the next queued messages. Returns false if there are none. */
    private boolean encodeBatch(Attached to) {
        List<Outgoing> batch = next(to);
        if (batch.isEmpty()) {
            return false;
        }
        long expected = 0;
        for (Outgoing message : batch) {
            expected += Chunk.expected(message.bytes());
        }
        Chunk chunk = new Chunk((int) Math.min(expected, BATCH_BYTES));
        for (Outgoing message : batch) {
            to.encoder.encode(message, chunk);
        }
        meters.sent(chunk.size());
        to.unwritten.addAll(chunk.take());
        return true;
    }

    /** A large message is written in slices, so that the write timeout limits a stall and not the whole transfer. */
    private static List<ByteBuffer> takeSlice(Queue<ByteBuffer> unwritten) {
        List<ByteBuffer> slice = new ArrayList<>(unwritten.size());
        int room = BATCH_BYTES;
        while (room > 0 && !unwritten.isEmpty()) {
            ByteBuffer first = unwritten.element();
            int count = Math.min(room, first.remaining());
            if (count == first.remaining()) {
                slice.add(unwritten.remove());
            } else {
                slice.add(first.slice(first.position(), count));
                first.position(first.position() + count);
            }
            room -= count;
        }
        return slice;
    }

    private List<Outgoing> next(Attached to) {
        synchronized (queue) {
            if (attached != to) {
                return List.of();
            }
            List<Outgoing> batch = new ArrayList<>(Math.min(queue.size(), 64));
            long bytes = 0;
            while (bytes < BATCH_BYTES && !queue.isEmpty()) {
                Outgoing message = queue.remove();
                bytes += message.bytes();
                batch.add(message);
            }
            queuedBytes -= bytes;
            draining = !batch.isEmpty();
            return batch;
        }
    }

    private void lost(Attached gone, String action) {
        boolean messages;
        synchronized (queue) {
            if (attached != gone) {
                return;
            }
            attached = null;
            messages = clear();
        }
        meters.sendFailed();
        status.deactivate(type.title(), action, "connection closed by the other side");
        LOG.atWarn()
                .addKeyValue("stream-writer-type", type.title())
                .addKeyValue("local-member-id", Long.toHexString(local))
                .addKeyValue("remote-peer-id", Long.toHexString(remote))
                .log("lost TCP streaming connection with remote peer");
        if (messages) {
            unreachable.run();
        }
    }

    /** Drops the queued messages. Returns whether any were queued or being written. */
    private boolean clear() {
        boolean some = !queue.isEmpty() || draining;
        queue.clear();
        queuedBytes = 0;
        draining = false;
        return some;
    }

    private void log(String text) {
        LOG.atInfo()
                .addKeyValue("stream-writer-type", type.title())
                .addKeyValue("local-member-id", Long.toHexString(local))
                .addKeyValue("remote-peer-id", Long.toHexString(remote))
                .log(text);
    }
}
