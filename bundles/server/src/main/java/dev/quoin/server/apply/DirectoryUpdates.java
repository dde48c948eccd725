package dev.quoin.server.apply;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.api.v2store.V2Store;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * etcd 3.5 refuses by mistake every update of a v2 directory, which is how its TTL is changed. All members must agree, so from
 * that cluster version on it is refused here too.
 *
 * <p>Earlier releases of Quoin applied it. The tree is rebuilt from the log at each start, and must come out as it was, so a
 * backend that such a release wrote keeps the index up to which the update still counts.
 */
public final class DirectoryUpdates {
    private static final byte[] KEY = "v2-directory-updates-until".getBytes(UTF_8);
    private static final int NOT_A_FILE = 102;
    private static final int RAFT_INTERNAL = 300;

    /** Reads a key of the bucket that belongs to the member alone. */
    @FunctionalInterface
    public interface LocalKeys {
        byte @Nullable [] get(byte[] key) throws BackendException;
    }

    private DirectoryUpdates() {}

    /** The last entry that an earlier release applied to a backend, or 0. */
    public static long appliedUntil(LocalKeys local, long consistentIndex) throws BackendException {
        byte[] stored = local.get(KEY);
        if (stored != null && stored.length == Long.BYTES) {
            return ByteBuffer.wrap(stored).getLong();
        }
        return local.get(V2Position.KEY) == null ? 0 : consistentIndex;
    }

    /** Must be in the transaction that first writes the {@link V2Position}. */
    static void save(StoreTxn txn, long appliedUntil) {
        txn.put(
                Bucket.LOCAL,
                KEY,
                ByteBuffer.allocate(Long.BYTES).putLong(appliedUntil).array());
    }

    /** {@link V2Store#update} as etcd 3.5 does it. */
    static V2Event updateKeysOnly(V2Store tree, String path, String value, long expirationNanos, boolean refresh)
            throws V2Exception {
        V2Node node = tree.peek(path);
        if (node == null || !node.directory() || !value.isEmpty()) {
            return tree.update(path, value, expirationNanos, refresh);
        }
        try {
            // A directory takes no value: this changes nothing, and is counted as etcd counts its refusal.
            return tree.update(path, "-", expirationNanos, refresh);
        } catch (V2Exception e) {
            throw e.code() == NOT_A_FILE
                    ? new V2Exception(
                            RAFT_INTERNAL, "Raft Internal Error", "nodePath " + node.key() + " : Not a file ()", 0)
                    : e;
        }
    }
}
