package dev.quoin.server.apply;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.rpc.etcdserverpb.Request;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/**
 * The position of the v2 tree at the backend's consistent index. The tree itself is only in {@code .snap} files and the log, so
 * a repair of the log needs this to know whether a lost entry changed it.
 *
 * @param treeIndex the tree's own index, which numbers its changes alike on every member
 * @param lastClientWrite the log index of the last entry by which a client changed the tree, or 0
 */
public record V2Position(long treeIndex, long lastClientWrite) {

    private static final byte[] KEY = "v2-position".getBytes(StandardCharsets.UTF_8);
    private static final int BYTES = 2 * Long.BYTES;

    /** Empty until this version has applied an entry to the store. */
    public static Optional<V2Position> read(StateStore store) throws BackendException {
        return Optional.ofNullable(store.get(Bucket.LOCAL, KEY))
                .filter(stored -> stored.length == BYTES)
                .map(ByteBuffer::wrap)
                .map(stored -> new V2Position(stored.getLong(), stored.getLong()));
    }

    /** For a store without a position: the last entry up to an index by which a client may have changed the tree, or 0. */
    public static long lastClientWrite(List<Entry> entries, long index) throws IOException {
        long last = 0;
        for (Entry entry : entries) {
            if (entry.index() <= index
                    && entry.type() == EntryType.NORMAL
                    && entry.size() > 0
                    && EntryCodec.isV2(entry.data())) {
                Request request = Request.parseFrom(entry.data());
                if (!request.getPath().isEmpty()
                        && !request.getMethod().equals("QGET")
                        && !V2Operations.isInternal(request)) {
                    last = entry.index();
                }
            }
        }
        return last;
    }

    void write(StoreTxn txn) {
        txn.put(
                Bucket.LOCAL,
                KEY,
                ByteBuffer.allocate(BYTES)
                        .putLong(treeIndex)
                        .putLong(lastClientWrite)
                        .array());
    }
}
