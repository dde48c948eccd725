package dev.quoin.peer.wire;

import dev.quoin.api.env.ByteSource;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.rpc.wire.FieldReader;
import dev.quoin.rpc.wire.MalformedMessageException;
import dev.quoin.rpc.wire.Varint;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Encodes {@code raftpb.Message} as etcd up to 3.5 does: with every scalar, even if zero, and always with a snapshot
 * field. Also decodes the form of 3.7, which omits zero values, and ignores unknown fields.
 */
public final class MessageCodec {
    private static final byte[] NO_CONTEXT = {};
    private static final int TYPES_END = MessageType.values().length;

    private MessageCodec() {}

    public static byte[] encode(Message message) {
        byte[] snapshot = SnapshotCodec.field(message.snapshot());
        byte[] bytes = new byte[size(message, snapshot)];
        put(bytes, 0, message, snapshot);
        return bytes;
    }

    /** Writes a SNAP message after its eight-byte length, with {@code data} as its snapshot's data. */
    public static void write(OutputStream target, Message message, ByteSource data) throws IOException {
        long dataSize = data.size();
        byte[] after = SnapshotCodec.afterData(
                Objects.requireNonNull(message.snapshot()).metadata());
        byte[] before = SnapshotCodec.beforeData(dataSize, after.length);
        byte[] others = new byte[size(message, before)];
        int dataAt = put(others, 0, message, before);
        target.write(ByteBuffer.allocate(Long.BYTES)
                .putLong(others.length + dataSize + after.length)
                .array());
        target.write(others, 0, dataAt);
        data.writeTo(target);
        target.write(after);
        target.write(others, dataAt, others.length - dataAt);
    }

    /** Appends a message's eight-byte length, and then the message. */
    static void append(Chunk target, Message message) {
        byte[] snapshot = SnapshotCodec.field(message.snapshot());
        int size = size(message, snapshot);
        target.putLong(size);
        int at = target.claim(size);
        put(target.array(), at, message, snapshot);
    }

    private static int size(Message message, byte[] snapshot) {
        int size = 8
                + Varint.size(message.type().number())
                + Varint.size(message.to())
                + Varint.size(message.from())
                + Varint.size(message.term())
                + Varint.size(message.logTerm())
                + Varint.size(message.index())
                + Varint.size(message.commit())
                + 2
                + Varint.size(message.rejectHint())
                + snapshot.length;
        List<Entry> entries = message.entries();
        for (int i = 0; i < entries.size(); i++) {
            int entry = EntryCodec.size(entries.get(i));
            size = Math.addExact(size, 1 + Varint.size(entry) + entry);
        }
        int context = message.context().length;
        return context == 0 ? size : size + 1 + Varint.size(context) + context;
    }

    /** Returns where the bytes of {@code snapshot} end. */
    private static int put(byte[] target, int from, Message message, byte[] snapshot) {
        int at = number(target, from, 1, message.type().number());
        at = number(target, at, 2, message.to());
        at = number(target, at, 3, message.from());
        at = number(target, at, 4, message.term());
        at = number(target, at, 5, message.logTerm());
        at = number(target, at, 6, message.index());
        List<Entry> entries = message.entries();
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            target[at] = 7 << 3 | 2;
            at = Varint.put(target, at + 1, EntryCodec.size(entry));
            at = EntryCodec.put(target, at, entry);
        }
        at = number(target, at, 8, message.commit());
        System.arraycopy(snapshot, 0, target, at, snapshot.length);
        int snapshotEnd = at + snapshot.length;
        at = number(target, snapshotEnd, 10, message.reject() ? 1 : 0);
        at = number(target, at, 11, message.rejectHint());
        byte[] context = message.context();
        if (context.length > 0) {
            target[at] = 12 << 3 | 2;
            at = Varint.put(target, at + 1, context.length);
            System.arraycopy(context, 0, target, at, context.length);
        }
        return snapshotEnd;
    }

    private static int number(byte[] target, int at, int number, long value) {
        target[at] = (byte) (number << 3);
        return Varint.put(target, at + 1, value);
    }

    public static Message decode(byte[] bytes, int from, int end) throws MalformedMessageException {
        FieldReader fields = new FieldReader(bytes, from, end);
        long type = 0;
        long to = 0;
        long sender = 0;
        long term = 0;
        long logTerm = 0;
        long index = 0;
        List<Entry> entries = List.of();
        long commit = 0;
        @Nullable Snapshot snapshot = null;
        boolean reject = false;
        long rejectHint = 0;
        byte[] context = NO_CONTEXT;
        while (fields.hasMore()) {
            int tag = fields.tag();
            switch (tag) {
                case 1 << 3 -> type = fields.varint();
                case 2 << 3 -> to = fields.varint();
                case 3 << 3 -> sender = fields.varint();
                case 4 << 3 -> term = fields.varint();
                case 5 << 3 -> logTerm = fields.varint();
                case 6 << 3 -> index = fields.varint();
                case 7 << 3 | 2 -> {
                    entries = entries.isEmpty() ? new ArrayList<>() : entries;
                    entries.add(EntryCodec.read(fields.nested()));
                }
                case 8 << 3 -> commit = fields.varint();
                case 9 << 3 | 2 -> snapshot = SnapshotCodec.read(fields.nested());
                case 10 << 3 -> reject = fields.varint() != 0;
                case 11 << 3 -> rejectHint = fields.varint();
                case 12 << 3 | 2 -> context = fields.copy();
                default -> fields.skip(tag);
            }
        }
        if (type < 0 || type >= TYPES_END) {
            throw new MalformedMessageException("unknown message type " + type);
        }
        MessageType known = MessageType.ofNumber((int) type);
        if (snapshot != null && known != MessageType.SNAP && SnapshotCodec.isNone(snapshot)) {
            snapshot = null;
        }
        return new Message(
                known, to, sender, term, logTerm, index, entries, commit, snapshot, reject, rejectHint, context);
    }
}
