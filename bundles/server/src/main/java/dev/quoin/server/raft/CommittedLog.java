package dev.quoin.server.raft;

import dev.quoin.api.env.Clock;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.raft.Status;
import dev.quoin.api.shares.MemoryShare;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Decides which committed entries stay on the heap, and which stay in the WAL for followers and for the continuous backup. Any thread.
 *
 * <pre>
 *            floor                  Raft's first index       applied
 *   snapshot   |    read from the WAL      |      cache         |   unapplied end
 * </pre>
 *
 * <p>Only entries that this run of the member has handed out for applying are supplied, so it has a checksum of each. Every member
 * keeps them, because any may be the next leader.
 *
 * <p>{@link LogRoom} limits the unapplied end.
 */
public final class CommittedLog {

    /** The size of the applied entries on the heap. */
    static final Threshold CACHE_BYTES = Threshold.bytes("log-cache", (int) MemoryShare.LOG_CACHE.bytes());

    /** What the cache may grow to for a reader that cannot be served from the WAL. */
    static final long HELD_CACHE_BYTES = MemoryShare.HELD_LOG.bytes();

    /** However small the store is, etcd's default number of entries before a snapshot is supplied, up to this size. */
    private static final long DEFAULT_CATCH_UP_ENTRIES = 5_000;

    private static final long DEFAULT_CATCH_UP_BYTES = 64L << 20;

    /** The WAL is kept for a reader that is catching up until it has this size, and twice that of the store. */
    private static final long HELD_BYTES_MIN = 1L << 30;

    private final long cacheBytes = CACHE_BYTES.get();
    private final OptionalLong catchUpEntries;
    private final EntryBlocks blocks;
    private final LogHolds holds;

    /** Where the floor would be without the holds. */
    private long unneeded;

    private long snapshotIndex;
    private long heldBytesMax = HELD_BYTES_MIN;

    /** @param catchUpEntries how many entries before a snapshot are supplied, if the operator has chosen that */
    public CommittedLog(SnapshotMetadata start, OptionalLong catchUpEntries, Clock clock) {
        this.catchUpEntries = catchUpEntries;
        this.blocks = new EntryBlocks(start.index(), start.term());
        this.snapshotIndex = start.index();
        this.holds = new LogHolds(clock);
    }

    /** Adds the next committed entries. */
    synchronized void add(List<Entry> entries) {
        for (int i = 0; i < entries.size(); i++) {
            blocks.add(entries.get(i));
        }
    }

    /** Lets Raft's log begin after the entries that were added so far. */
    public synchronized void endBlock() {
        blocks.endBlock();
    }

    /** Continues after a snapshot from the leader. What the WAL has before it may never have been committed. */
    synchronized void restartAfter(SnapshotMetadata snapshot) {
        blocks.restartAfter(snapshot.index(), snapshot.term());
        snapshotIndex = snapshot.index();
    }

    /** Gives up the entries before a saved snapshot that would cost a follower more than the store does. */
    public synchronized void snapshotSaved(long index, long storeBytes) {
        blocks.endBlock();
        snapshotIndex = Math.max(snapshotIndex, index);
        heldBytesMax = Math.max(HELD_BYTES_MIN, 2 * storeBytes);
        long asEtcd = Math.max(index - DEFAULT_CATCH_UP_ENTRIES, blocks.endLeaving(DEFAULT_CATCH_UP_BYTES));
        giveUpTo(
                catchUpEntries.isPresent()
                        ? index - catchUpEntries.getAsLong()
                        : Math.min(index, Math.min(asEtcd, blocks.endLeaving(storeBytes))));
    }

    /** Gives up the entries up to a saved snapshot's index, as soon as no reader holds them. */
    public synchronized void giveUpTo(long index) {
        unneeded = Math.max(unneeded, index);
        raiseFloor();
    }

    private void raiseFloor() {
        long floor = blocks.floor();
        if (unneeded > floor) {
            long held = Math.min(holds.ofFollowers(floor), holds.ofBackup(floor));
            blocks.dropTo(Math.min(unneeded, Math.max(held, blocks.endLeaving(heldBytesMax))));
        }
    }

    /** Gives up a block that cannot be read, and all before it. */
    synchronized void unreadable(EntryBlock block) {
        blocks.dropTo(block.last());
    }

    /** The index of the newest snapshot that was saved or received. */
    synchronized long snapshotIndex() {
        return snapshotIndex;
    }

    /** The last index that will never be read from the WAL. */
    public synchronized long lastUnread() {
        return blocks.beforeOldest();
    }

    /** Follows the progress of a leader's followers, which is empty on any other member. */
    synchronized void tick(Map<Long, Status.Progress> progress) {
        holds.update(progress);
        raiseFloor();
    }

    /**
     * Returns the index up to which Raft's log is to be compacted.
     *
     * @param first the first index of Raft's log
     * @param settled the last index that is applied and durable
     * @param followersRead whether followers can be served from the WAL; if not, the cache keeps what they hold
     * @param backupReads the same for the backup
     */
    synchronized long lastUncached(long first, long settled, boolean followersRead, boolean backupReads) {
        long last = blocks.endLeaving(cacheBytes);
        if (last >= first) {
            long held = Math.min(
                    followersRead ? LogHolds.NONE : holds.ofFollowers(first - 1),
                    backupReads ? LogHolds.NONE : holds.ofBackup(first - 1));
            last = Math.min(last, Math.max(held, blocks.endLeaving(HELD_CACHE_BYTES)));
            last = blocks.endUpTo(Math.min(last, settled));
        }
        return Math.min(settled, Math.max(last, blocks.floor()));
    }

    /** About how many bytes the entries after one index and up to another have. */
    synchronized long bytesBetween(long after, long upTo) {
        return blocks.bytesBetween(after, upTo);
    }

    synchronized long term(long index) {
        return blocks.term(index);
    }

    synchronized @Nullable EntryBlock blockOf(long index) {
        return blocks.blockOf(index);
    }

    /** Holds the entries after an index for a follower. */
    synchronized void holdForFollower(long id, long index) {
        holds.follower(id, index);
    }

    /** Holds the entries after a snapshot that is about to be sent. */
    synchronized void holdForSnapshot(long index) {
        holds.offered(index);
    }

    /** Holds the entries after an index for the continuous backup. */
    public synchronized void holdForBackup(long index) {
        holds.backup(index);
    }

    synchronized boolean isHeldBy(long follower) {
        return holds.has(follower);
    }
}
