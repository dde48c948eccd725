package dev.quoin.backend.migration;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendFactory;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.MoveRefusedException;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.Disk;
import dev.quoin.api.jvm.MemberJvm;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.api.shares.StateHeap;
import dev.quoin.backend.buffer.WriterWork;
import dev.quoin.common.errors.Advice;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Whether a second store fits beside the first. A migration is refused only if it cannot fit. What an engine adds to the
 * records is not known beforehand, so a copy that may fit begins, and ends early if it would take the room of the store that
 * serves.
 */
public final class FreeSpaceCheck {

    /** Left free on a member without writes: enough for an alarm, a compaction and the marker. */
    private static final long RESERVE_BYTES_MIN = 256L << 10;

    /** Left free on a busy member: one segment of the WAL. */
    private static final long RESERVE_BYTES_MAX = 64L << 20;

    /** The heap overhead of a store in memory, in per cent of its pairs' bytes. */
    private static final long HEAP_OVERHEAD_PERCENT = 20;

    /** The part of the heap that a store in memory and its copy may take together, until the copy serves. */
    private static final long HEAP_PERCENT = 60;

    /** For how long a defragmentation waits while the engine returns no space. */
    private static final long RECLAIM_NANOS_MAX = TimeUnit.SECONDS.toNanos(10);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Disk disk;
    private final Path directory;
    private final @Nullable StateHeap heap;

    /** @param heap the calculation of the store's member; null if only the store's own bytes are known */
    public FreeSpaceCheck(Disk disk, Path directory, @Nullable StateHeap heap) {
        this.heap = heap;
        this.disk = disk;
        this.directory = directory;
    }

    /** As {@link #require}, but lets a defragmentation begin for which a compaction may still make room: it is checked later. */
    public void requireAtStart(BackendFactory from, BackendFactory target, StateStore store)
            throws MoveRefusedException {
        try {
            require(from, target, store);
        } catch (MoveRefusedException refusal) {
            try {
                if (from.name().equals(target.name()) && !new PendingCompaction(store).finished()) {
                    return;
                }
                store.commit(Durability.BUFFERED);
                if (from.name().equals(target.name()) && needsReclaimedSpace(store)) {
                    return;
                }
            } catch (BackendException e) {
                throw new MoveRefusedException(
                        MoveRefusedException.Reason.NOT_SERVING, "the store failed: " + e.getMessage());
            }
            require(from, target, store);
        }
    }

    /** Returns whether a copy does not fit now, but would if the engine returned the space of its deleted records. */
    private boolean needsReclaimedSpace(StateStore store) {
        long missing = store.sizeInUse() - usableBytes();
        return store.durable() && missing > 0 && missing < store.sizeOnDisk() - store.sizeInUse();
    }

    /** Engines return space in the background, and an operator defragments right after the compaction. */
    void awaitReclaimedSpace(StateStore store, WriterWork.BoundaryTask goingOn) throws BackendException {
        if (!needsReclaimedSpace(store)) {
            return;
        }
        long most = usableBytes();
        long gained = System.nanoTime();
        // The copy takes more than its records, so it does not begin as soon as those fit.
        while (most < 2 * store.sizeInUse() && System.nanoTime() - gained < RECLAIM_NANOS_MAX) {
            goingOn.run();
            // An engine without a thread of its own takes one step for each call.
            store.reclaim();
            LockSupport.parkNanos(POLL_NANOS);
            long usable = usableBytes();
            gained = usable > most ? System.nanoTime() : gained;
            most = Math.max(most, usable);
        }
    }

    void require(BackendFactory from, BackendFactory target, StateStore store) throws MoveRefusedException {
        boolean heapToHeap = !from.durable() && !target.durable();
        require(from, target, heapToHeap ? store.sizeOnDisk() : store.sizeInUse());
    }

    /**
     * Refuses a migration if there is no room for the copy, or for the checkpoint that a switch from disk to memory needs.
     *
     * @param bytesInUse live bytes of the store
     */
    public void require(BackendFactory from, BackendFactory target, long bytesInUse) throws MoveRefusedException {
        if (target.durable()) {
            requireDisk("the copy", bytesInUse);
            return;
        }
        if (from.durable()) {
            requireWithinLimit(bytesInUse);
            requireDisk("the checkpoint", bytesInUse);
        } else {
            requireHeapForBoth(bytesInUse / 100 * (100 + HEAP_OVERHEAD_PERCENT), bytesInUse);
        }
    }

    /**
     * Refuses an engine on the heap with which the member would be short of space, and would soon raise NOSPACE for its whole cluster.
     *
     * @param engineBytes the bytes of the records before the copy begins, and the copy's own size before it serves
     */
    void requireWithinLimit(long engineBytes) throws MoveRefusedException {
        long needed = heap == null ? engineBytes : heap.usedBytesWith(engineBytes);
        long available = heap == null ? MemoryShare.STATE.bytes() : heap.lowSpaceBytes();
        if (needed >= available) {
            throw refused("in memory, the store and its key index need at least " + mib(needed) + " of heap, but only "
                    + mib(available) + " is available for them; compact, or " + Advice.RAISE_HEAP);
        }
    }

    private static void requireHeapForBoth(long needed, long taken) throws MoveRefusedException {
        long available = MemberJvm.heapBytes() / 100 * HEAP_PERCENT;
        if (needed + taken > available) {
            throw refused("the store needs about " + mib(needed) + " of heap in addition to the " + mib(taken)
                    + " of the current copy, but only " + mib(available) + " is available; " + Advice.RAISE_HEAP);
        }
    }

    private void requireDisk(String what, long needed) throws MoveRefusedException {
        long usable = usableBytes();
        if (usable < needed) {
            throw refused(what + " needs at least " + mib(needed + (1 << 20) - 1) + ", but the disk has only "
                    + mib(usable) + "; free some space first");
        }
    }

    /**
     * Ends a copy before the WAL or the store that serves has no room. Each write goes to both, and what was written since the copy
     * began is the estimate of what is written until its files are removed.
     *
     * @param nextBytes what the copy is about to write
     * @param servedBytes written to the store that serves since the copy began
     */
    void requireReserve(long nextBytes, long servedBytes) throws NoSpaceException {
        long reserve = Math.min(RESERVE_BYTES_MAX, RESERVE_BYTES_MIN + 2 * servedBytes);
        long usable = usableBytes();
        if (usable - nextBytes < reserve) {
            throw new NoSpaceException(
                    "the disk is too full for the copy, which was removed; free some space and try again",
                    new IOException(usable + " bytes are left"));
        }
    }

    /** Unknown free space is no reason to refuse: a write that fails ends the copy too. */
    private long usableBytes() {
        try {
            return disk.usableBytes(directory);
        } catch (IOException e) {
            return Long.MAX_VALUE;
        }
    }

    private static MoveRefusedException refused(String message) {
        return new MoveRefusedException(MoveRefusedException.Reason.NO_ROOM, message);
    }

    private static String mib(long bytes) {
        return (bytes >> 20) + " MiB";
    }
}
