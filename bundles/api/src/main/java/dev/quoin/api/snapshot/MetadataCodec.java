package dev.quoin.api.snapshot;

import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.rpc.wire.FieldReader;
import dev.quoin.rpc.wire.FieldWriter;
import dev.quoin.rpc.wire.MalformedMessageException;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the protobuf messages {@code raftpb.SnapshotMetadata} and {@code raftpb.ConfState}, which occur
 * in snapshot files, the write-ahead log and peer messages. Like etcd 3.4 to 3.6, the encoder writes fields whose value
 * is zero, and does not pack repeated numbers. The decoder also accepts omitted and packed fields.
 */
public final class MetadataCodec {
    private MetadataCodec() {}

    /** Returns the encoded {@code raftpb.SnapshotMetadata} message. */
    public static byte[] encode(SnapshotMetadata metadata) {
        return new FieldWriter()
                .bytes(1, encode(metadata.confState()))
                .number(2, metadata.index())
                .number(3, metadata.term())
                .toByteArray();
    }

    /** Returns the encoded {@code raftpb.ConfState} message. */
    public static byte[] encode(ConfState state) {
        FieldWriter out = new FieldWriter();
        state.voters().forEach(id -> out.number(1, id));
        state.learners().forEach(id -> out.number(2, id));
        state.votersOutgoing().forEach(id -> out.number(3, id));
        state.learnersNext().forEach(id -> out.number(4, id));
        return out.number(5, state.autoLeave() ? 1 : 0).toByteArray();
    }

    /** Decodes a {@code raftpb.SnapshotMetadata} message, and skips unknown fields. */
    public static SnapshotMetadata metadata(FieldReader fields) throws MalformedMessageException {
        ConfState state = ConfState.EMPTY;
        long index = 0;
        long term = 0;
        while (fields.hasMore()) {
            int tag = fields.tag();
            switch (tag) {
                case 1 << 3 | 2 -> state = confState(fields.nested(), false);
                case 2 << 3 -> index = fields.varint();
                case 3 << 3 -> term = fields.varint();
                default -> fields.skip(tag);
            }
        }
        return new SnapshotMetadata(state, index, term);
    }

    /**
     * Decodes a {@code raftpb.ConfState} message.
     *
     * @param strict whether an unknown field is an error instead of being skipped
     */
    public static ConfState confState(FieldReader fields, boolean strict) throws MalformedMessageException {
        List<List<Long>> ids = List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        boolean autoLeave = false;
        while (fields.hasMore()) {
            int tag = fields.tag();
            int number = tag >>> 3;
            if (tag == 5 << 3) {
                autoLeave = fields.varint() != 0;
            } else if (number <= ids.size()) {
                fields.varints(tag, ids.get(number - 1));
            } else if (strict) {
                throw new MalformedMessageException("unknown field in a configuration");
            } else {
                fields.skip(tag);
            }
        }
        return new ConfState(ids.get(0), ids.get(1), ids.get(2), ids.get(3), autoLeave);
    }
}
