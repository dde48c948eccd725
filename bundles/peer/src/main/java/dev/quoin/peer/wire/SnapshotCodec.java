package dev.quoin.peer.wire;

import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.snapshot.MetadataCodec;
import dev.quoin.rpc.wire.FieldReader;
import dev.quoin.rpc.wire.FieldWriter;
import dev.quoin.rpc.wire.MalformedMessageException;
import dev.quoin.rpc.wire.Varint;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** {@code raftpb.Snapshot}. Up to etcd 3.5 every message carries one, which may be empty. */
final class SnapshotCodec {
    private static final byte[] NO_DATA = {};
    /** What a message without a snapshot carries, tag and length included. */
    private static final byte[] NONE = encode(new Snapshot(SnapshotMetadata.EMPTY, NO_DATA));

    private SnapshotCodec() {}

    /** Encodes the snapshot field of a message, including tag and length. */
    static byte[] field(@Nullable Snapshot snapshot) {
        return snapshot == null ? NONE : encode(snapshot);
    }

    private static byte[] encode(Snapshot snapshot) {
        byte[] after = afterData(snapshot.metadata());
        byte[] data = snapshot.data();
        byte[] before = beforeData(data.length, after.length);
        return ByteBuffer.allocate(before.length + data.length + after.length)
                .put(before)
                .put(data)
                .put(after)
                .array();
    }

    /** The field up to the first byte of the snapshot's data. */
    static byte[] beforeData(long dataSize, int afterSize) {
        int dataHeadSize = dataSize == 0 ? 0 : 1 + Varint.size(dataSize);
        FieldWriter out = new FieldWriter().head(9, dataHeadSize + dataSize + afterSize);
        return (dataSize == 0 ? out : out.head(1, dataSize)).toByteArray();
    }

    /** The rest of the field after the snapshot's data. */
    static byte[] afterData(SnapshotMetadata metadata) {
        return new FieldWriter().bytes(2, MetadataCodec.encode(metadata)).toByteArray();
    }

    static Snapshot read(FieldReader fields) throws MalformedMessageException {
        byte[] data = NO_DATA;
        SnapshotMetadata metadata = SnapshotMetadata.EMPTY;
        while (fields.hasMore()) {
            int tag = fields.tag();
            switch (tag) {
                case 1 << 3 | 2 -> data = fields.copy();
                case 2 << 3 | 2 -> metadata = MetadataCodec.metadata(fields.nested());
                default -> fields.skip(tag);
            }
        }
        return new Snapshot(metadata, data);
    }

    /** Whether this is the empty snapshot that stands for no snapshot. */
    static boolean isNone(Snapshot snapshot) {
        return snapshot.index() == 0 && snapshot.term() == 0 && snapshot.data().length == 0;
    }
}
