package dev.quoin.server.membership;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.UnknownFieldSet;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.common.datadir.RestartRevision;
import dev.quoin.common.datadir.StoreSchema;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.util.List;

/**
 * The entry that raises the revision of a restored cluster. Several members may propose one, and only the first has an effect, unless a write has preceded it.
 *
 * <p>It is a field that etcd does not have, so a member that cannot apply it stops, and does not go on with other revisions.
 */
public final class RevisionRaise {
    public static final int FIELD = 900;

    private RevisionRaise() {}

    /** Returns the entry that takes a store from the revision {@code restored} to a higher one. */
    public static InternalRaftRequest.Builder entry(long restored, long raised) {
        UnknownFieldSet.Field revisions = UnknownFieldSet.Field.newBuilder()
                .addVarint(restored)
                .addVarint(raised)
                .build();
        return InternalRaftRequest.newBuilder()
                .setUnknownFields(
                        UnknownFieldSet.newBuilder().addField(FIELD, revisions).build());
    }

    public static boolean isEntry(InternalRaftRequest request) {
        return request.getUnknownFields().hasField(FIELD);
    }

    /** Applies an {@link #entry}, and returns whether it has {@linkplain #write written} a revision. */
    public static boolean apply(StoreTxn txn, InternalRaftRequest request, MvccStore keyValues) {
        List<Long> revisions = request.getUnknownFields().getField(FIELD).getVarintList();
        if (keyValues.revision() != revisions.get(0)) {
            return false;
        }
        write(txn, revisions.get(1));
        return true;
    }

    /** Writes the records that raise a store's revision and mark it as compacted. They take effect when its key-values are opened. */
    public static void write(StoreTxn txn, long revision) {
        byte[] key = RestartRevision.key(revision);
        txn.put(Bucket.KEY, key, new byte[0]);
        txn.put(Bucket.META, StoreSchema.SCHEDULED_COMPACTION.getBytes(UTF_8), key);
        txn.delete(Bucket.META, StoreSchema.RESTORED_REVISION.getBytes(UTF_8));
    }
}
