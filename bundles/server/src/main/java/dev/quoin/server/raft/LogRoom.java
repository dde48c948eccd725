package dev.quoin.server.raft;

import dev.quoin.api.raft.ProposalDroppedException;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.shares.MemoryShare;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Lets proposals into the log while its unapplied end fits into {@link MemoryShare#LOG}, and makes the others wait. Raft's thread.
 *
 * <p>Small and large proposals wait in separate queues, each in order, and the large ones leave a reserve to the small ones. A
 * proposal of any size passes when no more than the reserve is held. The member's essential entries never queue, and may overdraw the
 * share by the size of the reserve.
 *
 * <p>A follower's proposals take room at the leader. So it forwards large ones only while the unanswered ones fit into half of its
 * share. The callers limit the number of waiting proposals, and their time.
 */
final class LogRoom {

    /** Entries up to this size, such as deletes and lease grants, are small. */
    static final int SMALL_ENTRY_BYTES = 1 << 10;

    private static final int RESERVE_PART = 16;

    private record Waiter(long bytes, BooleanSupplier wanted, Runnable granted) {}

    private record Forwarded(int bytes, Proposal proposal) {}

    private final Raft raft;
    private final long id;
    private final LongSupplier share;
    private final LongSupplier held;
    private final Queue<Waiter> small = new ArrayDeque<>();
    private final Queue<Waiter> large = new ArrayDeque<>();
    private final Queue<Forwarded> forwarded = new ArrayDeque<>();
    private long forwardedBytes;
    private long forwardedTerm;
    private long overdraft;

    /** @param held the bytes of the log's unapplied end */
    LogRoom(Raft raft, long id, LongSupplier share, LongSupplier held) {
        this.raft = raft;
        this.id = id;
        this.share = share;
        this.held = held;
    }

    /** Proposes a request now, or when it has its turn. */
    void propose(byte[] data, Proposal proposal) {
        if (admits(data.length)) {
            append(data, proposal);
            return;
        }
        proposal.waits(data);
        await(data.length, proposal::isPending, () -> {
            byte[] kept = proposal.resume();
            if (kept != null) {
                append(kept, proposal);
            }
        });
    }

    private void append(byte[] data, Proposal proposal) {
        try {
            raft.propose(data);
        } catch (ProposalDroppedException e) {
            proposal.dropped(data);
            return;
        }
        if (raft.leader() != id && !isSmall(data.length)) {
            forwarded.add(new Forwarded(data.length, proposal));
            forwardedBytes += data.length;
        }
    }

    /** Proposes an entry that the cluster needs ahead of all that wait; false if it did not get into the log. */
    boolean proposeEssential(byte[] data) {
        boolean overdraws = raft.leader() == id && !fitsLog(data.length, 0);
        if (overdraws && overdraft > reserve()) {
            return false;
        }
        try {
            raft.propose(data);
        } catch (ProposalDroppedException e) {
            return false;
        }
        overdraft += overdraws ? data.length + EntryBlocks.ENTRY_OVERHEAD_BYTES : 0;
        return true;
    }

    /** Whether entries of this size may be proposed now. */
    boolean admits(long bytes) {
        return queue(bytes).isEmpty() && fits(bytes);
    }

    /** Runs {@code granted} when entries of this size have their turn, unless they are no longer wanted. */
    void await(long bytes, BooleanSupplier wanted, Runnable granted) {
        queue(bytes).add(new Waiter(bytes, wanted, granted));
    }

    boolean hasWaiters() {
        return !small.isEmpty() || !large.isEmpty();
    }

    /** Serves the waiting proposals that fit, and returns whether there were any. */
    boolean grant() {
        boolean anyLarge = grant(large);
        return grant(small) || anyLarge;
    }

    private boolean grant(Queue<Waiter> queue) {
        boolean any = false;
        for (Waiter next = queue.peek(); next != null; next = queue.peek()) {
            boolean wanted = next.wanted().getAsBoolean();
            if (wanted && !fits(next.bytes())) {
                break;
            }
            queue.remove();
            if (wanted) {
                next.granted().run();
                any = true;
            }
        }
        return any;
    }

    /** Forgets the requests that have been answered. */
    void tick() {
        small.removeIf(waiter -> !waiter.wanted().getAsBoolean());
        large.removeIf(waiter -> !waiter.wanted().getAsBoolean());
        forwarded.removeIf(one -> !one.proposal().isPending());
        forwardedBytes = forwarded.stream().mapToLong(Forwarded::bytes).sum();
    }

    private Queue<Waiter> queue(long bytes) {
        return isSmall(bytes) ? small : large;
    }

    private boolean isSmall(long bytes) {
        return bytes <= Math.min(SMALL_ENTRY_BYTES, reserve());
    }

    private boolean fits(long bytes) {
        if (raft.leader() == id) {
            return fitsLog(bytes, isSmall(bytes) ? 0 : reserve());
        }
        return isSmall(bytes) || fitsForwarded(bytes);
    }

    private long reserve() {
        return share.getAsLong() / RESERVE_PART;
    }

    private boolean fitsLog(long bytes, long leftFree) {
        long now = held.getAsLong();
        long limit = share.getAsLong();
        if (now <= limit) {
            overdraft = 0;
        }
        return now + bytes + EntryBlocks.ENTRY_OVERHEAD_BYTES <= limit - leftFree || now <= reserve();
    }

    private boolean fitsForwarded(long bytes) {
        // What was sent to an earlier leader takes no room at this one.
        boolean sameLeader = forwardedTerm == raft.term();
        forwardedTerm = raft.term();
        while (!forwarded.isEmpty()
                && !(sameLeader && forwarded.element().proposal().isPending())) {
            forwardedBytes -= forwarded.remove().bytes();
        }
        return forwardedBytes == 0 || forwardedBytes + bytes <= share.getAsLong() / 2;
    }
}
