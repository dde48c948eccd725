package dev.quoin.mvcc;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.mvcc.index.KeyIndex;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.io.UncheckedIOException;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.RandomAccess;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The changes of one transaction, in order. One transaction may delete millions of keys, so deletions beyond a limit are only
 * counted, and {@link #get} reads them from the store. Other threads can do that only after the store's transaction has ended.
 */
final class Changes extends AbstractList<KeyValue> implements RandomAccess {
    /** The heap that the deletions of one store transaction may take. */
    static final Threshold DELETION_BYTES_MAX = Threshold.bytes("kept-deletions", (int) MemoryShare.DELETIONS.bytes());

    /** The heap of a deletion in addition to its key. */
    private static final int DELETION_BYTES = 160;

    private final long main;
    private final StateStore store;

    /** The changes before the first deletion that was not kept. */
    private final List<KeyValue> first = new ArrayList<>(2);

    /** The puts after that deletion, by sub revision; null while all changes are kept. */
    private @Nullable Map<Integer, KeyValue> laterPuts;

    private byte[] leastDropped = {};
    private byte[] greatestDropped = {};
    private long bytesLeft;
    private int size;

    /** @param bytesLeft the heap that deletions may take */
    Changes(long main, StateStore store, long bytesLeft) {
        this.main = main;
        this.store = store;
        this.bytesLeft = bytesLeft;
    }

    void put(KeyValue keyValue) {
        if (laterPuts == null) {
            first.add(keyValue);
        } else {
            laterPuts.put(size, keyValue);
        }
        size++;
    }

    void deleted(byte[] key) {
        size++;
        bytesLeft -= (long) DELETION_BYTES + key.length;
        if (bytesLeft >= 0) {
            first.add(deletion(UnsafeByteOperations.unsafeWrap(key)));
        } else if (laterPuts == null) {
            laterPuts = new HashMap<>();
            leastDropped = key;
            greatestDropped = key;
        } else if (Arrays.compareUnsigned(key, greatestDropped) > 0) {
            greatestDropped = key;
        } else if (Arrays.compareUnsigned(key, leastDropped) < 0) {
            leastDropped = key;
        }
    }

    private KeyValue deletion(ByteString key) {
        return KeyValue.newBuilder().setKey(key).setModRevision(main).build();
    }

    /** Returns the heap that further deletions may take, which is negative once one was not kept. */
    long bytesLeft() {
        return bytesLeft;
    }

    /** Returns whether all changes are in memory. */
    boolean complete() {
        return laterPuts == null;
    }

    /** Passes each changed key to {@code action} at least once, without reading the store. Call it before the next transaction. */
    void forEachKey(KeyIndex index, Consumer<ByteString> action) {
        first.forEach(change -> action.accept(change.getKey()));
        if (laterPuts != null) {
            laterPuts.values().forEach(change -> action.accept(change.getKey()));
            byte[] end = PinnedRange.exclusiveEnd(greatestDropped, null);
            index.changedAt(leastDropped, end, main, key -> action.accept(UnsafeByteOperations.unsafeWrap(key)));
        }
    }

    @Override
    public KeyValue get(int index) {
        if (laterPuts == null || index < first.size()) {
            return first.get(index);
        }
        KeyValue put = laterPuts.get(Objects.checkIndex(index, size));
        if (put != null) {
            return put;
        }
        try {
            byte[] record = store.get(Bucket.KEY, RevisionKey.encode(main, index, true));
            if (record == null) {
                throw RangeReader.missing(main, index);
            }
            return deletion(RevisionValues.parse(record).getKey());
        } catch (BackendException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public int size() {
        return size;
    }
}
