package dev.quoin.mvcc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.UnsafeByteOperations;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.mvcc.values.ValueRing;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.IOException;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The key-values by revision, wherever they are: in the ring of recent ones, among those whose store transaction is still
 * open, in the ring of those that were read lately, or in the store. The apply thread writes, any thread reads.
 */
final class RevisionValues {

    private final StateStore store;
    private final ValueRing recent;
    private final ValueRing reread;
    private final ReentrantLock rereadLock = new ReentrantLock();

    /** The store transaction that holds the changes listed in {@link #unstored}. */
    private @Nullable StoreTxn open;

    /** Ended transactions that the store does not show yet, newest first. */
    private volatile @Nullable Unstored unstored;

    /** @param oldest the main revision of the oldest transaction in this linked list */
    private record Unstored(
            long main,
            long oldest,
            Changes changes,
            @Nullable Unstored before) {}

    RevisionValues(StateStore store, ValueRing recent, ValueRing reread) {
        this.store = store;
        this.recent = recent;
        this.reread = reread;
    }

    /**
     * Returns the empty changes of a transaction that begins. If its store transaction is a new one, all earlier ones have ended.
     */
    Changes begin(StoreTxn txn, long main) {
        if (txn != open) {
            open = txn;
            unstored = null;
        }
        Unstored before = unstored;
        return new Changes(main, store, before == null ? Changes.DELETION_BYTES_MAX.get() : before.changes.bytesLeft());
    }

    /** Keeps the record of a change. */
    void append(long main, int sub, boolean tombstone, byte[] record) {
        recent.append(main, sub, tombstone, record);
    }

    /** A transaction ends; its revision is published right after. */
    void end(long main, Changes changes) {
        recent.seal(main, changes.size() - 1);
        Unstored before = unstored;
        unstored = new Unstored(main, before == null ? main : before.oldest, changes, before);
    }

    /** The put of a revision, or null where it is compacted. */
    @Nullable
    KeyValue read(long main, int sub) throws BackendException {
        return read(main, sub, true);
    }

    /** Reads like {@link #read(long, int)}. A record from the store is cached only if {@code cache} is set. */
    @Nullable
    KeyValue read(long main, int sub, boolean cache) throws BackendException {
        ValueRing.Copy copy = recent.read(main, sub);
        if (copy != null) {
            return parse(copy.bytes());
        }
        Changes changes = unstored(main);
        if (changes != null) {
            return changes.get(sub);
        }
        copy = reread.read(main, sub);
        if (copy != null) {
            return parse(copy.bytes());
        }
        byte[] record = store.get(Bucket.KEY, RevisionKey.encode(main, sub, false));
        if (record == null) {
            return null;
        }
        if (cache) {
            keep(main, sub, record);
        }
        return parse(record);
    }

    /** A change of a published revision if it is among the recent ones, or null. */
    ValueRing.@Nullable Copy recent(long main, int sub) {
        return recent.read(main, sub);
    }

    /**
     * The changes of a published revision if the store may not show them yet. Where there are none, a snapshot of the store
     * that is taken afterwards has the revision, as long as it is not compacted.
     */
    @Nullable
    Changes unstored(long main) {
        Unstored txn = unstored;
        if (txn == null || main < txn.oldest) {
            return null;
        }
        for (; txn != null && txn.main >= main; txn = txn.before) {
            if (txn.main == main) {
                return txn.changes;
            }
        }
        return null;
    }

    /** Returns the first published revision that the store may not show yet, or the greatest long if it shows all. */
    long firstUnstored() {
        Unstored txn = unstored;
        return txn == null ? Long.MAX_VALUE : txn.oldest;
    }

    /** Shrinks each cache to the size of the store. A larger one is partly filled with compacted records. Any thread. */
    void shrinkCaches() {
        long bytes = store.sizeInUse();
        recent.shrinkTo(bytes);
        reread.shrinkTo(bytes);
    }

    /** Returns the size of the cache of records that were read from the store. */
    long cacheBytes() {
        return reread.capacityBytes();
    }

    /** Caches a record that was read from the store. If another reader holds the lock, the record is not cached. */
    private void keep(long main, int sub, byte[] record) {
        if (rereadLock.tryLock()) {
            try {
                reread.append(main, sub, false, record);
            } finally {
                rereadLock.unlock();
            }
        }
    }

    /** Decodes a record; the message shares its bytes. */
    static KeyValue parse(byte[] record) throws CorruptRecordException {
        try {
            CodedInputStream in = UnsafeByteOperations.unsafeWrap(record).newCodedInput();
            in.enableAliasing(true);
            return KeyValue.parser().parseFrom(in);
        } catch (IOException e) {
            throw new CorruptRecordException(Bucket.KEY, "not a key-value: " + e.getMessage());
        }
    }
}
