package dev.quoin.peer.wire;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Message;
import dev.quoin.api.raft.MessageType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An outgoing message. Messages that carry the same entries to several members share one encoding of them, which is
 * made on first use. Thread-safe.
 */
public final class Outgoing {
    /** The approximate size of a message without its entries and snapshot. */
    private static final int HEAD_BYTES = 64;

    private final Message message;
    private final SharedEntries entries;
    private final long bytes;

    private Outgoing(Message message, SharedEntries entries) {
        this.message = message;
        this.entries = entries;
        this.bytes = HEAD_BYTES + entries.bytes + message.context().length;
    }

    /** Wraps a message; {@code before} is one of the same batch, whose entries may be the same. */
    public static Outgoing of(Message message, @Nullable Outgoing before) {
        if (before != null && before.entries.isFor(message.entries())) {
            return new Outgoing(message, before.entries);
        }
        return new Outgoing(message, new SharedEntries(message.entries()));
    }

    public Message message() {
        return message;
    }

    /** The approximate memory that the message holds. */
    public long bytes() {
        return bytes;
    }

    /**
     * Whether two messages are appends of the same entries. A leader that probes a follower repeats its append
     * after every heartbeat, which is more than a slow link carries.
     */
    public static boolean sameAppend(Message message, Message other) {
        return message.type() == MessageType.APP
                && other.type() == MessageType.APP
                && message.term() == other.term()
                && message.index() == other.index()
                && !message.entries().isEmpty()
                && message.entries().size() == other.entries().size();
    }

    /** The entries as the stream {@code msgapp} carries them: each after its eight-byte length. */
    byte[] entries() {
        return entries.encoded();
    }

    private static final class SharedEntries {
        private final List<Entry> entries;
        private final long bytes;
        /** Threads may race to compute it; their results are equal. */
        private volatile byte @Nullable [] encoded;

        SharedEntries(List<Entry> entries) {
            this.entries = entries;
            long sum = 0;
            for (int i = 0; i < entries.size(); i++) {
                sum += Long.BYTES + EntryCodec.size(entries.get(i));
            }
            this.bytes = sum;
        }

        @SuppressWarnings("ReferenceEquality") // entries are consecutive, so the same first and last suffice
        boolean isFor(List<Entry> others) {
            int size = entries.size();
            return size == others.size()
                    && (size == 0
                            || (entries.get(0) == others.get(0) && entries.get(size - 1) == others.get(size - 1)));
        }

        byte[] encoded() {
            byte[] known = encoded;
            if (known != null) {
                return known;
            }
            byte[] made = new byte[Math.toIntExact(bytes)];
            int at = 0;
            for (int i = 0; i < entries.size(); i++) {
                int end = EntryCodec.put(made, at + Long.BYTES, entries.get(i));
                Chunk.putLong(made, at, end - at - Long.BYTES);
                at = end;
            }
            encoded = made;
            return made;
        }
    }
}
