package dev.quoin.peer.snapshot;

import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.raft.Message;
import dev.quoin.peer.wire.MessageCodec;
import dev.quoin.rpc.wire.FieldStream;
import dev.quoin.rpc.wire.MalformedMessageException;
import dev.quoin.rpc.wire.Varint;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * The SNAP message that precedes the database in a request, after its length in 8 bytes. The snapshot's data, the v2
 * tree, is streamed to a {@link Keeper}.
 */
final class Envelope {
    /** The largest message: four times the v2 store's default quota. */
    private static final long BYTES_MAX = 4L << 30;

    /** The largest message without the snapshot's data. */
    private static final int SMALL_FIELDS_BYTES_MAX = 1 << 20;

    private static final int SNAPSHOT = 9 << 3 | 2;
    private static final int DATA = 1 << 3 | 2;

    /** Reads a snapshot's data to its end, and stores it. */
    interface Keeper {
        StoredBytes keep(InputStream data) throws IOException;
    }

    private final Keeper keeper;
    private StoredBytes data = StoredBytes.of(new byte[0]);
    private long size;

    Envelope(Keeper keeper) {
        this.keeper = keeper;
    }

    /**
     * Reads the message, and returns it without its snapshot's data. The errors for a truncated body have etcd's texts.
     */
    Message read(InputStream body) throws IOException {
        byte[] length = body.readNBytes(Long.BYTES);
        if (length.length < Long.BYTES) {
            throw new MalformedMessageException(length.length == 0 ? "EOF" : "unexpected EOF");
        }
        size = ByteBuffer.wrap(length).getLong();
        if (size < 0 || size > BYTES_MAX) {
            throw new MalformedMessageException("message of " + Long.toUnsignedString(size) + " bytes is too large");
        }
        FieldStream fields = new FieldStream(body, size);
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        try {
            while (fields.remaining() > 0) {
                int tag = fields.tag();
                if (tag == SNAPSHOT) {
                    copySnapshot(fields.nested(), message);
                } else {
                    fields.copy(tag, message, SMALL_FIELDS_BYTES_MAX);
                }
            }
        } catch (MalformedMessageException e) {
            throw fields.remaining() == size ? new MalformedMessageException("EOF") : e;
        }
        return MessageCodec.decode(message.toByteArray(), 0, message.size());
    }

    private void copySnapshot(FieldStream fields, ByteArrayOutputStream message) throws IOException {
        ByteArrayOutputStream others = new ByteArrayOutputStream();
        while (fields.remaining() > 0) {
            int tag = fields.tag();
            if (tag == DATA) {
                data.discard();
                data = keeper.keep(fields.nested());
            } else {
                fields.copy(tag, others, SMALL_FIELDS_BYTES_MAX - message.size());
            }
        }
        byte[] length = new byte[Varint.size(others.size())];
        message.write(SNAPSHOT);
        message.write(length, 0, Varint.put(length, 0, others.size()));
        others.writeTo(message);
    }

    /** The snapshot's data, as far as it has been read. */
    StoredBytes data() {
        return data;
    }

    /** The size of the message in bytes. */
    long size() {
        return size;
    }
}
