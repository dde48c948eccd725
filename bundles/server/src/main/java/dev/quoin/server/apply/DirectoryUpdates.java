package dev.quoin.server.apply;

import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.api.v2store.V2Store;

/**
 * etcd 3.5 refuses by mistake every update of a v2 directory, which is how its TTL is changed. All members must agree, so from
 * that cluster version on it is refused here too.
 */
final class DirectoryUpdates {
    private static final int NOT_A_FILE = 102;
    private static final int RAFT_INTERNAL = 300;

    private DirectoryUpdates() {}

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
