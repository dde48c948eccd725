package dev.quoin.server.apply;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.raft.ConfState;
import dev.quoin.common.datadir.StoreSchema;
import dev.quoin.server.membership.MembershipJson;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The index of the last entry whose effect is in the store, written in the same transaction as the effect. Entries up to it
 * are not applied to the store again. From level 3.5 on the entry's term and Raft's configuration after it are beside
 * it, as in etcd.
 */
public final class ConsistentIndex {

    private static final byte[] INDEX_KEY = StoreSchema.CONSISTENT_INDEX.getBytes(StandardCharsets.UTF_8);
    private static final byte[] TERM_KEY = StoreSchema.TERM.getBytes(StandardCharsets.UTF_8);
    private static final byte[] CONF_STATE_KEY = StoreSchema.CONF_STATE.getBytes(StandardCharsets.UTF_8);

    private final boolean withRaftState;
    private long index;

    // The configuration in the store; null if that is unknown: an older version, or another member, may have written
    // it.
    private @Nullable ConfState stored;

    private ConsistentIndex(long index, boolean withRaftState) {
        this.index = index;
        this.withRaftState = withRaftState;
    }

    /**
     * Reads the index; 0 in an empty store.
     *
     * @param withRaftState whether term and configuration are written beside it, as etcd does from 3.5 on
     */
    public static ConsistentIndex load(StateStore store, boolean withRaftState) throws BackendException {
        return new ConsistentIndex(read(store), withRaftState);
    }

    /** The index that a store holds. */
    public static long read(StateStore store) throws BackendException {
        byte[] stored = store.get(Bucket.META, INDEX_KEY);
        return stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
    }

    /** The index that a pinned state or an image holds. */
    public static long read(BackendSnapshot image) throws BackendException {
        byte[] stored = image.get(Bucket.META, INDEX_KEY);
        return stored == null ? 0 : ByteBuffer.wrap(stored).getLong();
    }

    /** The term of the entry at a store's index; 0 below level 3.5. */
    public static long term(StateStore store) throws BackendException {
        byte[] stored = store.get(Bucket.META, TERM_KEY);
        return stored == null || stored.length != Long.BYTES
                ? 0
                : ByteBuffer.wrap(stored).getLong();
    }

    /** Sets the index alone, for a store that only becomes a snapshot. */
    static void write(StoreTxn txn, long index) {
        txn.put(Bucket.META, INDEX_KEY, bytes(index));
    }

    /** Reads the index from the store that a snapshot has installed. */
    void reload(StateStore store) throws BackendException {
        index = read(store);
        stored = null;
    }

    public long get() {
        return index;
    }

    /** Advances the index, with the term and the configuration; ignores an index that is not higher. */
    void advance(StoreTxn txn, long newIndex, long term, ConfState confState) {
        if (newIndex <= index) {
            return;
        }
        index = newIndex;
        txn.put(Bucket.META, INDEX_KEY, bytes(newIndex));
        if (!withRaftState) {
            forgetRaftState(txn, confState);
            return;
        }
        txn.put(Bucket.META, TERM_KEY, bytes(term));
        if (!Objects.equals(stored, confState)) {
            stored = confState;
            String json = MembershipJson.confState(confState);
            txn.put(Bucket.META, CONF_STATE_KEY, json.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** Deletes the term and configuration in a snapshot from a later level, which would be stale from the next entry on. */
    private void forgetRaftState(StoreTxn txn, ConfState confState) {
        if (stored == null) {
            txn.delete(Bucket.META, TERM_KEY);
            txn.delete(Bucket.META, CONF_STATE_KEY);
            stored = confState;
        }
    }

    private static byte[] bytes(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }
}
