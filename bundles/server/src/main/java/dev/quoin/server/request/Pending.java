package dev.quoin.server.request;

import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.server.request.Proposals.Completion;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A request that is to be answered: what it waits for, since when, and who takes its outcome. */
final class Pending {

    /** What a request waits for. */
    enum Wait {
        /** For its entry to be applied. */
        ENTRY,
        /** For a leader that takes it. */
        LEADER,
        /** For entries before it to be applied. */
        TURN,
        /** For a snapshot to make room in the log. */
        SNAPSHOT
    }

    final @Nullable InternalRaftRequest request;
    final int bytes;

    /** What it may add to the replicated state, and has reserved. */
    final long reservedBytes;

    /** When it came, or when its wait for a snapshot ended. */
    volatile long startNanos;

    final Completion completion;
    private final AtomicReference<Wait> waits = new AtomicReference<>(Wait.ENTRY);

    /** Its entry, while it waits for its turn or for a snapshot. */
    volatile byte @Nullable [] held;

    Pending(
            @Nullable InternalRaftRequest request,
            int bytes,
            long reservedBytes,
            long startNanos,
            Completion completion) {
        this.request = request;
        this.bytes = bytes;
        this.reservedBytes = reservedBytes;
        this.startNanos = startNanos;
        this.completion = completion;
    }

    boolean waitsFor(Wait wait) {
        return waits.get() == wait;
    }

    void waitFor(Wait wait) {
        waits.set(wait);
    }

    /** Ends a wait; true for only one of those who try. */
    boolean end(Wait wait) {
        return waits.compareAndSet(wait, Wait.ENTRY);
    }
}
