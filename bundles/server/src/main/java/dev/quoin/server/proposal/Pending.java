package dev.quoin.server.proposal;

import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.server.proposal.Proposals.Completion;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A proposal that has not been answered yet. */
final class Pending {

    /** What a request waits for. */
    enum Wait {
        /** For its entry to be applied. */
        ENTRY,
        /** For a leader, because Raft dropped the proposal. */
        LEADER,
        /** For the apply thread to catch up with the commit index, or for room in the log. */
        TURN
    }

    final @Nullable InternalRaftRequest request;
    final int bytes;

    /** The heap that {@link HeapAdmission} has reserved for what the request may add to the replicated state. */
    final long reservedBytes;

    final long startNanos;

    final Completion completion;
    private final AtomicReference<Wait> waits = new AtomicReference<>(Wait.ENTRY);

    /** The encoded entry, during {@link Wait#TURN}. */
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

    /** Ends the wait if it is the current one. Of several threads, only one gets true. */
    boolean end(Wait wait) {
        return waits.compareAndSet(wait, Wait.ENTRY);
    }
}
