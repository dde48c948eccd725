package dev.quoin.server.raft;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.shares.MemoryShare;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Counts the heap of the entries that are not applied yet, committed or not, and keeps a follower's within {@link MemoryShare#LOG}.
 * Raft's thread.
 *
 * <p>A follower whose share is full takes no entries until it has applied some, or has left them to the WAL; the leader then sends
 * them again. It cannot simply wait for a commit, because a new leader commits nothing until a quorum has its whole log.
 */
final class UnappliedLog {
    private final Raft raft;
    private final long id;
    private final LongSupplier share;
    private final ApplyLoop applyLoop;
    private final UncommittedLog uncommitted;

    /** The data of the entries in Raft's log that have been handed out for applying. */
    private long handedOutBytes;

    UnappliedLog(Raft raft, long id, LongSupplier share, ApplyLoop applyLoop, UncommittedLog uncommitted) {
        this.raft = raft;
        this.id = id;
        this.share = share;
        this.applyLoop = applyLoop;
        this.uncommitted = uncommitted;
        uncommitted.supplyTo(id, () -> applyLoop.queuedBytes() == 0);
    }

    void handedOut(List<Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            handedOutBytes += entries.get(i).size();
        }
    }

    /** Records that applied entries with so much data have left Raft's log. */
    void compacted(long bytes) {
        handedOutBytes -= bytes;
    }

    /** Records that a snapshot has replaced Raft's log. */
    void replaced() {
        handedOutBytes = 0;
    }

    /** The bytes that count against new proposals. Entries that were left to the WAL fill the share. */
    long bytes() {
        return bytesInRaft() + applyLoop.queuedBytes() + (uncommitted.isEmpty() ? 0 : share.getAsLong());
    }

    private long bytesInRaft() {
        long before = Math.max(Math.max(raft.applied(), raft.firstIndex() - 1), uncommitted.last());
        return Math.max(0, raft.logBytes() - handedOutBytes)
                + Math.max(0, raft.lastIndex() - before) * EntryBlocks.ENTRY_OVERHEAD_BYTES;
    }

    /** Follows the changes of Raft's log, and leaves uncommitted entries to the WAL if they fill the share. Called before each Ready. */
    void update() {
        uncommitted.follow(raft);
        unloadIfFull();
    }

    private void unloadIfFull() {
        if (raft.leader() != id && raft.stable() > raft.committed() && bytesInRaft() >= share.getAsLong()) {
            uncommitted.takeDurable(raft);
        }
    }

    /** Whether the leader's entries must wait for room. They never do unless some room is about to be made. */
    boolean refusesAppends() {
        long queued = applyLoop.queuedBytes();
        if (bytesInRaft() + queued < share.getAsLong()) {
            return false;
        }
        unloadIfFull();
        return queued > 0
                || raft.applied() < raft.committed()
                || raft.stable() < raft.lastIndex()
                || uncommitted.isTaking();
    }
}
