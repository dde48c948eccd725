package dev.quoin.v3.watch;

import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.v3.call.EventLoop;
import dev.quoin.v3.call.MessageWriter;
import dev.quoin.v3.call.ResponseBudget;
import io.grpc.ServerCall;
import io.grpc.Status;

/** What one watch stream holds of the {@link ResponseBudget}. A stream that keeps up with small batches holds nothing. */
final class StreamMemory implements ResponseBudget.Holder {
    /** Waiting bytes that are not counted. */
    private static final long UNCOUNTED_BYTES_MAX = 32 << 10;

    private final ServerCall<?, ?> call;
    private final EventLoop loop;
    private final PendingBatches pending;
    private final Runnable whenReset;
    private final ResponseBudget.Account account = ResponseBudget.SHARED.stream(this);
    private volatile long unwritten;
    private long held;
    private boolean blocked;

    /** @param whenReset run on the loop when the stream was reset because its client does not read */
    StreamMemory(ServerCall<?, ?> call, EventLoop loop, PendingBatches pending, Runnable whenReset) {
        this.call = call;
        this.loop = loop;
        this.pending = pending;
        this.whenReset = whenReset;
    }

    /** Whether the stream may take another batch. Any thread. */
    boolean admits(WatchEvents batch) {
        return account.hasRoom() || pending.bytes() + unwritten + PendingBatches.size(batch) <= UNCOUNTED_BYTES_MAX;
    }

    /** Counts what waits now. Any thread. */
    synchronized void count() {
        long bytes = pending.bytes() + unwritten;
        long counted = bytes <= UNCOUNTED_BYTES_MAX ? 0 : bytes;
        if (counted != held) {
            held = counted;
            account.hold(counted);
        }
    }

    /** The stream has written what it could, and holds so many bytes beside its pending batches. On the loop. */
    void flushed(long unwrittenBytes) {
        unwritten = unwrittenBytes;
        count();
        if (blocked != (unwrittenBytes > 0)) {
            blocked = unwrittenBytes > 0;
            account.awaitsClient(blocked);
        }
    }

    /** The client has read something. On the loop. */
    void progressed() {
        if (blocked) {
            account.awaitsClient(true);
        }
    }

    /** Runs a task on the loop when there is room for more batches. */
    void whenRoom(Runnable task) {
        account.awaitTurn(0, () -> loop.later(task));
    }

    void close() {
        account.close();
    }

    @Override
    public Object connection() {
        return call.getAttributes();
    }

    @Override
    public void after(long millis, Runnable task) {
        loop.after(millis, task);
    }

    @Override
    public void stalled() {
        loop.later(() -> {
            MessageWriter.reset(call, Status.UNAVAILABLE.withDescription("the client does not read its watch stream"));
            whenReset.run();
        });
    }

    @Override
    public void starved() {
        throw new IllegalStateException("a watch stream waits for as long as it takes");
    }
}
