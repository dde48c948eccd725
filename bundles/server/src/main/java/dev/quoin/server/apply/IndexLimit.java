package dev.quoin.server.apply;

import com.google.protobuf.ByteString;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The share of the heap that keys may take. It covers the key index, the leases, and what it would take to delete all keys in
 * one request, so that a member can always get rid of what it accepted. At the limit writes raise NOSPACE. Any thread.
 */
public final class IndexLimit {
    private static final Logger LOG = LoggerFactory.getLogger(IndexLimit.class);

    /** Heap that a member needs whatever it stores: code, caches, write batches. */
    private static final long BASE_BYTES = 48 << 20;

    /** Of the rest, the log in memory, requests and responses get the remainder. */
    private static final int PERCENT = 60;

    private final Supplier<MvccStore> store;
    private final LongSupplier engineBytes;
    private final long heapBytes;
    private final long limitBytes;
    private volatile boolean reached;

    /** @param engineBytes what the storage engine keeps on the heap: the data itself, where it is the engine {@code memory} */
    public IndexLimit(Supplier<MvccStore> store, LongSupplier engineBytes, long heapBytes) {
        this.engineBytes = engineBytes;
        this.store = store;
        this.heapBytes = heapBytes;
        this.limitBytes = Math.max(heapBytes - BASE_BYTES, heapBytes / 4) / 100 * PERCENT;
    }

    /** For the heap of this process. */
    public static IndexLimit of(Supplier<MvccStore> keyValues, Supplier<StateStore> store) {
        return new IndexLimit(
                keyValues,
                () -> store.get().durable() ? 0 : store.get().sizeInUse(),
                Runtime.getRuntime().maxMemory());
    }

    /** Publishes the limit and how much of it is used. */
    public void observe(Meters meters) {
        meters.gauge(
                "quoin_key_index_bytes",
                "Estimated heap for the key index and the leases, with the reserve for deleting all keys.",
                this::usedBytes);
        meters.gauge(
                "quoin_key_index_limit_bytes",
                "The value of quoin_key_index_bytes at which writes raise the NOSPACE alarm.",
                () -> limitBytes);
    }

    private long usedBytes() {
        return heldBytes() + store.get().deletionHeapBytes(ByteString.EMPTY, ByteString.EMPTY);
    }

    private long heldBytes() {
        return store.get().heapBytes() + engineBytes.getAsLong();
    }

    /** Whether more keys, revisions or leases may be added. */
    public boolean hasRoom() {
        long used = usedBytes();
        boolean full = used >= limitBytes;
        if (full != reached) {
            reached = full;
            if (full) {
                LOG.atWarn()
                        .addKeyValue("key-index-bytes", used)
                        .addKeyValue("limit-bytes", limitBytes)
                        .addKeyValue("heap-bytes", heapBytes)
                        .log("the key index has reached its memory limit; delete keys and compact, or restart with more"
                                + " memory (QUOIN_HEAP), then disarm the NOSPACE alarm");
            }
        }
        return !full;
    }

    /**
     * Whether deleting any range is sure to fit. It is not where the data was written by a member with more memory. Writes that
     * were under way when the limit was reached may have passed it a little.
     */
    public boolean coversEveryDeletion() {
        return usedBytes() < limitBytes + limitBytes / 8;
    }

    /** Refuses deletions that do not fit into the heap together. Walks their ranges in the index. */
    public void checkDeletions(List<DeleteRangeRequest> deletions) throws MemberException {
        long needed = 0;
        for (DeleteRangeRequest deletion : deletions) {
            needed += store.get().deletionHeapBytes(deletion.getKey(), KeyRanges.end(deletion.getRangeEnd()));
        }
        // Small deletions always pass: they are the way out.
        long free = Math.max(limitBytes + limitBytes / 8 - heldBytes(), heapBytes / 32);
        if (needed > free) {
            throw MemberException.exhausted(
                    "deleting these keys at once needs about " + (needed >> 20) + " MiB of heap, and " + (free >> 20)
                            + " MiB are free; delete smaller ranges and compact in between");
        }
    }
}
