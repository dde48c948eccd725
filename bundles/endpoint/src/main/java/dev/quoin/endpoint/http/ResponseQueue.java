package dev.quoin.endpoint.http;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.endpoint.connection.Limit;
import dev.quoin.endpoint.connection.ListenerMeters;
import dev.quoin.endpoint.connection.StallTimer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.EventLoop;
import io.netty.handler.codec.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One response on its way out. It is handed to the transport in slices, as the client reads: Netty copies what it is given
 * into direct memory, and each slice that leaves shows that a slow client is still reading. Filled from any thread.
 *
 * <p>A slice has 64 KiB, or 16 KiB while memory is short.
 */
final class ResponseQueue {
    private static final Logger LOG = LoggerFactory.getLogger(ResponseQueue.class);
    /** The largest write, and the number of unsent bytes from which a writer is asked to wait. */
    private static final int SLICE_BYTES = 64 << 10;
    /** The largest write while memory is short, since each slice in flight is a copy. */
    private static final int SHORT_SLICE_BYTES = 16 << 10;

    /** After this many flushes, the event loop serves other connections first. */
    private static final int FLUSHES_IN_A_ROW_MAX = 16;

    /**
     * A part of the body.
     *
     * @param bytes wraps arrays of the handler, and needs no release
     * @param shared the array behind {@code bytes}, if other responses may hold it too: it is charged once for all of
     *     them, and each response is charged only for its slices in flight
     * @param sent runs on the event loop when the part has left
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Part(
            ByteBuf bytes,
            boolean last,
            byte @Nullable [] shared,
            @Nullable Runnable sent) {}

    private final Transport transport;
    private final EventLoop loop;
    private final Charge memory;
    private final SharedArrays arrays;
    private final StallTimer timer;
    private final ListenerMeters meters;
    /** An {@link HttpResponse} head, followed by {@link Part}s. */
    private final Queue<Object> queue = new ConcurrentLinkedQueue<>();
    /** The bytes that are queued or in flight. */
    private final AtomicLong unsent = new AtomicLong();

    private final AtomicBoolean scheduled = new AtomicBoolean();
    private volatile boolean closed;

    /** This field and those below are confined to the event loop. */
    private final List<Runnable> waiters = new ArrayList<>(1);

    private int bytesInFlight;
    private int writesInFlight;
    private int stalledSeconds;
    private boolean draining;
    private boolean lastWritten;

    ResponseQueue(Transport transport, HttpSite site, Charge memory) {
        this.transport = transport;
        this.loop = transport.channel().eventLoop();
        this.memory = memory;
        this.meters = site.limits().meters();
        this.arrays = site.shared();
        this.timer = new StallTimer(loop, site.limits()::currentStallMillis, this::stalled);
        // Only for watches: other responses may be refused, instead of waiting, while this one holds their memory.
        timer.excuseIf(() -> isWatch() && site.limits().excusesFullSocket(stalledSeconds++));
    }

    private boolean isWatch() {
        return switch (memory.work()) {
            case WATCH, CATCH_UP, SLOW_WATCH -> true;
            case READ, KEY_READ, WRITE, RENEWAL -> false;
        };
    }

    /**
     * Queues a whole response. Returns false if it is large and does not fit while the budget is short.
     *
     * @param freed the bytes that its request releases: a response up to this size is never refused
     * @param unrepeatable whether it may be the result of a write, in which case it may use the whole budget
     */
    boolean offer(HttpResponse head, ByteBuf body, long freed, boolean unrepeatable) {
        int size = body.readableBytes();
        if (size <= Math.max(freed, MemoryBudget.SMALL_BYTES)
                || !memory.budget().isShort()) {
            memory.add(size);
        } else if (!(unrepeatable ? memory.tryExtend(size) : memory.tryAdd(size)) && !closed) {
            return false;
        }
        unsent.addAndGet(size);
        queue.add(head);
        queue.add(new Part(body, true, null, null));
        wake();
        return true;
    }

    /** Queues the head of a response whose parts follow. */
    void begin(HttpResponse head) {
        queue.add(head);
        wake();
    }

    /** Queues a part. Returns whether more may follow at once. */
    boolean add(ByteBuf part, boolean last) {
        return add(new Part(part, last, null, null));
    }

    /** Queues an array that other responses may share, such as an event that is sent to many watchers. */
    boolean add(byte[] part) {
        return add(new Part(Unpooled.wrappedBuffer(part), false, part.length > SHORT_SLICE_BYTES ? part : null, null));
    }

    /** Queues a part, and runs a task on the event loop when it has left. The task must not write. */
    void add(ByteBuf part, Runnable sent) {
        add(new Part(part, false, null, sent));
    }

    private boolean add(Part part) {
        if (closed) {
            return false;
        }
        int size = part.bytes.readableBytes();
        long before = unsent.getAndAdd(size);
        if (part.shared == null) {
            memory.add(size);
        } else {
            arrays.hold(part.shared);
        }
        queue.add(part);
        wake();
        if (before >= SLICE_BYTES && memory.isOverdrawn()) {
            // The handler keeps writing although the client does not read, so disconnect the client.
            later(this::stalled);
        }
        return writable();
    }

    /** Runs a task once, on the event loop, when more may be added or the response is over. */
    void onWritable(Runnable task) {
        onLoop(() -> {
            if (closed || writable()) {
                task.run();
            } else {
                waiters.add(task);
            }
        });
    }

    boolean closed() {
        return closed;
    }

    /** Discards what is queued and wakes the waiting writers. Call on the event loop. */
    void close() {
        closed = true;
        timer.cancel();
        discard();
        runWaiters();
    }

    /** Runs a task on the event loop: directly if called there. */
    void onLoop(Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
        } else {
            later(task);
        }
    }

    /** Runs a task on the event loop, never at once. */
    void later(Runnable task) {
        try {
            loop.execute(() -> HttpExchange.runGuarded(task));
        } catch (RejectedExecutionException e) {
            LOG.debug("the listener has closed", e);
        }
    }

    private boolean writable() {
        return !closed && unsent.get() < SLICE_BYTES;
    }

    private int sliceBytes() {
        return memory.budget().isShort() ? SHORT_SLICE_BYTES : SLICE_BYTES;
    }

    private void wake() {
        if (loop.inEventLoop()) {
            drain();
        } else {
            drainLater();
        }
    }

    private void drainLater() {
        if (scheduled.compareAndSet(false, true)) {
            later(() -> {
                scheduled.set(false);
                drain();
            });
        }
    }

    private void drain() {
        if (draining) {
            return;
        }
        draining = true;
        try {
            for (int flushes = 0; canWrite() && flushes < FLUSHES_IN_A_ROW_MAX; flushes++) {
                while (canWrite()) {
                    writeNext();
                }
                transport.flush();
            }
        } finally {
            draining = false;
        }
        if (closed) {
            discard();
        } else if (lastWritten && writesInFlight == 0) {
            close();
            transport.responded();
        } else {
            timer.run(writesInFlight > 0);
            if (canWrite()) {
                drainLater();
            }
            if (writable()) {
                runWaiters();
            }
        }
    }

    private boolean canWrite() {
        return !closed && !lastWritten && bytesInFlight < sliceBytes() && !queue.isEmpty();
    }

    private void writeNext() {
        if (!(queue.element() instanceof Part part)) {
            transport.writeHead((HttpResponse) queue.remove());
            return;
        }
        int size = Math.min(part.bytes.readableBytes(), sliceBytes());
        ByteBuf slice = part.bytes.readRetainedSlice(size);
        if (part.shared != null) {
            memory.add(size);
        }
        boolean whole = !part.bytes.isReadable();
        if (whole) {
            queue.remove();
            lastWritten = part.last;
            if (part.shared != null) {
                arrays.release(part.shared);
            }
        }
        Runnable sent = whole ? part.sent : null;
        bytesInFlight += size;
        writesInFlight++;
        var unused =
                transport.writeBody(slice, lastWritten).addListener(write -> written(size, write.isSuccess(), sent));
    }

    private void written(int size, boolean success, @Nullable Runnable sent) {
        bytesInFlight -= size;
        writesInFlight--;
        unsent.addAndGet(-size);
        memory.add(-size);
        timer.run(false);
        stalledSeconds = 0;
        if (success && sent != null) {
            sent.run();
        }
        if (!success) {
            later(transport::abort);
        } else if (!draining) {
            // Deferred, because Netty is in the middle of a flush.
            drainLater();
        }
    }

    private void stalled() {
        if (!closed) {
            meters.refused(Limit.RESPONSE_STALL);
            LOG.debug(
                    "disconnecting {}, which does not read its response",
                    transport.channel().remoteAddress());
            transport.abort();
        }
    }

    private void discard() {
        for (Object item = queue.poll(); item != null; item = queue.poll()) {
            if (item instanceof Part part) {
                unsent.addAndGet(-part.bytes.readableBytes());
                if (part.shared == null) {
                    memory.add(-part.bytes.readableBytes());
                } else {
                    arrays.release(part.shared);
                }
            }
        }
    }

    private void runWaiters() {
        if (!waiters.isEmpty()) {
            List<Runnable> tasks = List.copyOf(waiters);
            waiters.clear();
            tasks.forEach(HttpExchange::runGuarded);
        }
    }
}
