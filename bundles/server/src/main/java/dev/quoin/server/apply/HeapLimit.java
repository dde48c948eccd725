package dev.quoin.server.apply;

import com.google.protobuf.ByteString;
import dev.quoin.api.auth.AuthState;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.common.errors.Advice;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The share of the heap that replicated state may take: the key index, leases, the v2 tree and its history, users, roles and
 * alarms. Deletions may exceed it by the tombstones in the index, so that a member can always get rid of what it
 * accepted. Apply never depends on it, since members with different heaps must not diverge. Any thread.
 *
 * <p>A member also starts on more state than the limit allows, if that fits. A deletion or a revocation needs a few
 * MiB, and 24 bytes for each key.
 *
 * <p>If keys and leases take more than 40 % of the limit, the member drops its key index before it installs a snapshot
 * from the leader. New reads wait for the new index, and a response that is still being read 2 s later fails with
 * {@code UNAVAILABLE}.
 */
public final class HeapLimit {
    private static final Logger LOG = LoggerFactory.getLogger(HeapLimit.class);

    /**
     * The v2 tree and the accounts are there twice while a snapshot from the leader replaces them, and up to twice while one of
     * their own is written. For the key index, see {@link #makeRoomForAnotherIndex}.
     */
    static final int COPIES = 2;

    static final int ALARM_BYTES = 64;

    /** A v2 tree of up to this size is not held to the room that is left. */
    private static final long SMALL_TREE_BYTES = 1 << 20;

    /** The {@link #usedShare} from which the limit is {@link #nearlyReached}. */
    public static final double NEARLY_REACHED = 7 / 8.0;

    /**
     * The reserve for a tombstone's record is at most this many times its heap in the index. That is 360 bytes. With a higher
     * bound, a stored state that was within the limit could exceed it after an upgrade.
     */
    private static final int TOMBSTONE_RECORD_FACTOR = 15;

    private final Dependencies dependencies;
    private final long heapBytes;
    private final long limitBytes;
    private final AtomicLong proposedBytes = new AtomicLong();
    private volatile boolean reached;

    /**
     * The replicated state as it is now.
     *
     * @param engineBytes what the storage engine keeps on the heap: all the data with the engine {@code memory}, else 0
     */
    public record Dependencies(
            Supplier<MvccStore> keyValues,
            LongSupplier engineBytes,
            Supplier<V2Store> tree,
            Supplier<AuthState> accounts,
            Alarms alarms) {}

    /** Whether a write may be proposed. */
    public enum Verdict {
        /** It may, and its bytes are reserved. */
        FITS,
        /** It may not now, because of the writes in flight. */
        BUSY,
        /** It may not, because it is very large; others may still fit. */
        DOES_NOT_FIT,
        /** It may not, and the state is at its limit. */
        FULL
    }

    public HeapLimit(Dependencies dependencies, long heapBytes) {
        this.dependencies = dependencies;
        this.heapBytes = heapBytes;
        this.limitBytes = MemoryShare.STATE.bytesOf(heapBytes);
    }

    /** Publishes the limit and how much of it is used. */
    public void observe(Meters meters) {
        meters.gauge(
                "quoin_key_index_bytes",
                "Estimated heap for the key index, leases, the v2 store, users and roles, with their reserves.",
                this::usedBytes);
        meters.gauge(
                "quoin_key_index_limit_bytes",
                "The value of quoin_key_index_bytes at which this member refuses writes with NOSPACE.",
                () -> limitBytes);
    }

    public HeapCosts costs() {
        return new HeapCosts(dependencies);
    }

    /**
     * Releases the key index if it is so large that another might not fit beside it. Call this when no entry will be applied to
     * the current state any more.
     */
    public void makeRoomForAnotherIndex() {
        MvccStore keyValues = dependencies.keyValues().get();
        if (keyValues.heapBytes() > limitBytes / 5 * 2) {
            keyValues.releaseIndex();
        }
    }

    /** Returns the share of the limit that is used. */
    public double usedShare() {
        return (double) usedBytes() / limitBytes;
    }

    /** Returns the bytes that others may borrow. They end at half of the limit, so that all is back long before the heap is full. */
    public long spareBytes() {
        return Math.max(0, limitBytes / 2 - usedBytes());
    }

    /** Returns the heap that the state takes now, with its reserves. */
    public long usedBytes() {
        return usedBytesWith(dependencies.engineBytes().getAsLong());
    }

    /** Returns what {@link #usedBytes} would be if the storage engine kept these bytes on the heap. */
    public long usedBytesWith(long engine) {
        MvccStore keyValues = dependencies.keyValues().get();
        return keyValues.heapBytes()
                + (engine == 0 ? 0 : engine + Math.min(engine, tombstoneRecordBytes(keyValues)))
                + otherBytes()
                + dependencies.tree().get().historyHeapBytes();
    }

    /** Returns the reserve that an engine on the heap needs for the tombstones of all live keys. */
    private static long tombstoneRecordBytes(MvccStore keyValues) {
        return Math.min(
                keyValues.heapBytes(),
                TOMBSTONE_RECORD_FACTOR * keyValues.deletionHeapBytes(ByteString.EMPTY, ByteString.EMPTY));
    }

    /** The heap of the v2 tree, the accounts and the alarms: the state that grows even while NOSPACE is raised. */
    public long otherBytes() {
        return COPIES
                        * (dependencies.tree().get().heapBytes()
                                + dependencies.accounts().get().heapBytes())
                + (long) ALARM_BYTES * dependencies.alarms().get(AlarmType.NONE).size();
    }

    /**
     * Whether the v2 tree may grow by these bytes. Authentication does not cover the v2 API, so while it is on, the tree must leave as
     * much room as it takes. Anonymous writes then never use up the room of the users.
     */
    public boolean allowsTreeGrowth(long bytes) {
        if (!dependencies.accounts().get().enabled()) {
            return true;
        }
        long tree = COPIES * dependencies.tree().get().heapBytes() + bytes;
        return tree <= Math.max(SMALL_TREE_BYTES, limitBytes - usedBytes() - proposedBytes.get() - bytes);
    }

    /** Reserves bytes for a write that is about to be proposed, if they fit beside those of the writes in flight. */
    public Verdict reserve(long bytes) {
        // In this order, a write that is applied meanwhile is included twice rather than not at all.
        long proposed = proposedBytes.addAndGet(bytes);
        long used = usedBytes();
        if (used + proposed <= limitBytes) {
            return Verdict.FITS;
        }
        release(bytes);
        if (used + bytes <= limitBytes) {
            return Verdict.BUSY;
        }
        if (used + Math.min(bytes, limitBytes / 8) <= limitBytes) {
            return Verdict.DOES_NOT_FIT;
        }
        warnOnce(used);
        return Verdict.FULL;
    }

    /** Releases the reservation of a write that has been applied or has failed. */
    public void release(long bytes) {
        proposedBytes.addAndGet(-bytes);
    }

    /** Whether the state is below its limit. */
    public boolean hasRoom() {
        long used = usedBytes();
        if (used >= limitBytes) {
            warnOnce(used);
        }
        return used < limitBytes;
    }

    /** Whether the state is within an eighth of its limit, or beyond it. A write that is {@link Verdict#FULL} implies this. */
    public boolean nearlyReached() {
        boolean near = usedBytes() >= lowSpaceBytes();
        if (!near) {
            reached = false;
        }
        return near;
    }

    /** Returns the {@link #usedBytes} from which the limit is {@link #nearlyReached}. */
    public long lowSpaceBytes() {
        return (long) (limitBytes * NEARLY_REACHED);
    }

    private void warnOnce(long used) {
        if (!reached) {
            reached = true;
            LOG.atWarn()
                    .addKeyValue("used-bytes", used)
                    .addKeyValue("v2-bytes", COPIES * dependencies.tree().get().heapBytes())
                    .addKeyValue(
                            "auth-bytes", COPIES * dependencies.accounts().get().heapBytes())
                    .addKeyValue("limit-bytes", limitBytes)
                    .addKeyValue("heap-bytes", heapBytes)
                    .log("the replicated state has reached its memory limit; delete keys and compact, delete v2 keys,"
                            + " users or roles, or " + Advice.RAISE_HEAP + " and restart");
        }
    }

    /**
     * Whether deleting any range is sure to fit. That is not so if the data was written by a member with more memory.
     */
    public boolean coversEveryDeletion() {
        return dependencies.keyValues().get().deletionHeapBytes(ByteString.EMPTY, ByteString.EMPTY)
                <= bytesForDeletions();
    }

    /** Tombstones add less than half to the index, even for the shortest keys. */
    private long bytesForDeletions() {
        return limitBytes + limitBytes / 2 - usedBytes();
    }

    /** Refuses deletions that do not fit into the heap together. Walks their ranges in the index. */
    public void checkDeletions(List<DeleteRangeRequest> deletions) throws MemberException {
        long needed = 0;
        for (DeleteRangeRequest deletion : deletions) {
            needed += dependencies
                    .keyValues()
                    .get()
                    .deletionHeapBytes(deletion.getKey(), KeyRanges.end(deletion.getRangeEnd()));
        }
        // Small deletions always pass: they are the way out.
        long free = Math.max(bytesForDeletions(), heapBytes / 32);
        if (needed > free) {
            throw MemberException.exhausted(
                    "deleting these keys at once needs about " + (needed >> 20) + " MiB of heap, and " + (free >> 20)
                            + " MiB are free; delete smaller ranges and compact in between");
        }
    }
}
