package dev.quoin.wal;

import dev.quoin.api.raft.ConfState;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.snapshot.MetadataCodec;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.rpc.wire.FieldWriter;
import dev.quoin.rpc.wire.Varint;

/** Writes what records carry: fields in order, zero scalars explicit, as gogoproto does. */
final class Messages {

    /** Bytes that the fields of an entry before its payload take at most. */
    static final int ENTRY_HEAD_BYTES_MAX = 1 + 1 + 1 + 10 + 1 + 10 + 1 + 5;

    private Messages() {}

    /** Puts all of an entry but its payload and gives the length. */
    static int putEntryHead(byte[] target, Entry entry) {
        int at = field(target, 0, 1, entry.type().number());
        at = field(target, at, 2, entry.term());
        at = field(target, at, 3, entry.index());
        int size = entry.size();
        if (size > 0) {
            target[at++] = 4 << 3 | 2;
            at = Varint.put(target, at, size);
        }
        return at;
    }

    static byte[] hardState(HardState state) {
        byte[] bytes =
                new byte[3 + Varint.size(state.term()) + Varint.size(state.vote()) + Varint.size(state.commit())];
        int at = field(bytes, 0, 1, state.term());
        at = field(bytes, at, 2, state.vote());
        field(bytes, at, 3, state.commit());
        return bytes;
    }

    static byte[] mark(SnapshotMark mark) {
        FieldWriter out = new FieldWriter().number(1, mark.index()).number(2, mark.term());
        ConfState state = mark.confState();
        return (state == null ? out : out.bytes(3, MetadataCodec.encode(state))).toByteArray();
    }

    private static int field(byte[] target, int at, int number, long value) {
        target[at] = (byte) (number << 3);
        return Varint.put(target, at + 1, value);
    }
}
