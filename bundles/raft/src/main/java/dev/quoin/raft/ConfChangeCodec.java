package dev.quoin.raft;

import dev.quoin.api.raft.ConfChange;
import dev.quoin.api.raft.ConfChangeSingle;
import dev.quoin.api.raft.ConfChangeTransition;
import dev.quoin.api.raft.ConfChangeType;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.EntryType;
import dev.quoin.rpc.wire.FieldReader;
import dev.quoin.rpc.wire.FieldWriter;
import dev.quoin.rpc.wire.MalformedMessageException;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes the data of configuration change entries, as etcd's two protobuf messages. Numeric fields are written even
 * if they are zero. A {@code ConfChangeV2} that leaves a joint configuration and has no context is encoded as no bytes.
 *
 * <pre>
 *   ConfChange:   1 id, 2 type, 3 node id, 4 context
 *   ConfChangeV2: 1 transition, 2 changes (1 type, 2 node id), 3 context
 * </pre>
 */
final class ConfChangeCodec {

    private ConfChangeCodec() {}

    static byte[] encode(ConfChange change) {
        FieldWriter out = new FieldWriter();
        if (change.entryType() == EntryType.CONF_CHANGE) {
            ConfChangeSingle single = change.changes().get(0);
            out.number(1, change.id());
            out.number(2, single.type().number());
            out.number(3, single.nodeId());
            context(out, 4, change.context());
        } else if (!change.isLeaveJoint() || change.context().length > 0) {
            out.number(1, change.transition().number());
            for (ConfChangeSingle single : change.changes()) {
                FieldWriter nested = new FieldWriter();
                nested.number(1, single.type().number());
                nested.number(2, single.nodeId());
                out.bytes(2, nested.toByteArray());
            }
            context(out, 3, change.context());
        }
        return out.toByteArray();
    }

    private static void context(FieldWriter out, int field, byte[] context) {
        if (context.length > 0) {
            out.bytes(field, context);
        }
    }

    static ConfChange decode(Entry entry) {
        try {
            return switch (entry.type()) {
                case CONF_CHANGE -> decodeConfChange(new FieldReader(entry.data()));
                case CONF_CHANGE_V2 -> decodeConfChangeV2(new FieldReader(entry.data()));
                case NORMAL -> throw new IllegalArgumentException("not a configuration change");
            };
        } catch (MalformedMessageException | ArithmeticException e) {
            throw new IllegalArgumentException("malformed configuration change", e);
        }
    }

    private static ConfChange decodeConfChange(FieldReader in) throws MalformedMessageException {
        long id = 0;
        long type = 0;
        long nodeId = 0;
        byte[] context = {};
        while (in.hasMore()) {
            int tag = in.tag();
            switch (tag) {
                case 1 << 3 -> id = in.varint();
                case 2 << 3 -> type = in.varint();
                case 3 << 3 -> nodeId = in.varint();
                case 4 << 3 | 2 -> context = in.copy();
                default -> in.skip(tag);
            }
        }
        return ConfChange.single(id, ConfChangeType.ofNumber(Math.toIntExact(type)), nodeId, context);
    }

    private static ConfChange decodeConfChangeV2(FieldReader in) throws MalformedMessageException {
        long transition = 0;
        List<ConfChangeSingle> changes = new ArrayList<>();
        byte[] context = {};
        while (in.hasMore()) {
            int tag = in.tag();
            switch (tag) {
                case 1 << 3 -> transition = in.varint();
                case 2 << 3 | 2 -> changes.add(decodeSingle(in.nested()));
                case 3 << 3 | 2 -> context = in.copy();
                default -> in.skip(tag);
            }
        }
        return new ConfChange(0, ConfChangeTransition.ofNumber(Math.toIntExact(transition)), changes, context);
    }

    private static ConfChangeSingle decodeSingle(FieldReader in) throws MalformedMessageException {
        long type = 0;
        long nodeId = 0;
        while (in.hasMore()) {
            int tag = in.tag();
            switch (tag) {
                case 1 << 3 -> type = in.varint();
                case 2 << 3 -> nodeId = in.varint();
                default -> in.skip(tag);
            }
        }
        return new ConfChangeSingle(ConfChangeType.ofNumber(Math.toIntExact(type)), nodeId);
    }
}
