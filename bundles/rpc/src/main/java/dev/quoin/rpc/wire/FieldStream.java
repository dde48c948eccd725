package dev.quoin.rpc.wire;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads the fields of a protobuf message from a stream, for messages with a field that is too large for the heap. As a stream
 * it gives the rest of the message. Closing it leaves the source open.
 */
public final class FieldStream extends InputStream {

    private final InputStream source;
    private long remaining;

    /** Reads the message in the next {@code length} bytes. */
    public FieldStream(InputStream source, long length) {
        this.source = source;
        this.remaining = length;
    }

    /** Bytes of the message that have not been read. */
    public long remaining() {
        return remaining;
    }

    /** Field number and wire type, as {@code number << 3 | type}. */
    public int tag() throws IOException {
        long tag = varint();
        if (tag < 1 << 3 || tag > Integer.MAX_VALUE) {
            throw new MalformedMessageException("bad field tag");
        }
        return (int) tag;
    }

    /** An integer, which may stand behind a tag of wire type 0. */
    public long varint() throws IOException {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            int next = read();
            if (next < 0) {
                throw new MalformedMessageException("field ends early");
            }
            value |= (long) (next & 0x7F) << shift;
            if (next < 0x80) {
                return value;
            }
        }
        throw new MalformedMessageException("integer is too long");
    }

    /** The bytes or the message behind a tag of wire type 2. They must be read or skipped before the next field. */
    public FieldStream nested() throws IOException {
        long length = varint();
        if (length < 0 || length > remaining) {
            throw new MalformedMessageException("field is longer than its message");
        }
        return new FieldStream(this, length);
    }

    /** Appends the field whose tag was just read to a message that may grow to {@code bytesMax}. */
    public void copy(int tag, ByteArrayOutputStream target, int bytesMax) throws IOException {
        put(target, tag);
        long length;
        switch (tag & 7) {
            case 0 -> {
                put(target, varint());
                length = 0;
            }
            case 1 -> length = Long.BYTES;
            case 2 -> {
                length = nested().remaining;
                put(target, length);
            }
            case 5 -> length = Integer.BYTES;
            default -> throw new MalformedMessageException("bad wire type");
        }
        if (length > remaining) {
            throw new MalformedMessageException("field ends early");
        }
        if (length > bytesMax - target.size()) {
            throw new MalformedMessageException("fields take more than " + bytesMax + " bytes");
        }
        target.writeBytes(readNBytes((int) length));
    }

    private static void put(ByteArrayOutputStream target, long value) {
        byte[] bytes = new byte[Varint.size(value)];
        target.write(bytes, 0, Varint.put(bytes, 0, value));
    }

    @Override
    public int read() throws IOException {
        if (remaining == 0) {
            return -1;
        }
        int value = present(source.read());
        remaining--;
        return value;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length == 0 || remaining == 0) {
            return length == 0 ? 0 : -1;
        }
        int count = present(source.read(target, offset, (int) Math.min(length, remaining)));
        remaining -= count;
        return count;
    }

    @Override
    public long skip(long count) throws IOException {
        long skipped = source.skip(Math.min(count, remaining));
        remaining -= skipped;
        return skipped;
    }

    private static int present(int read) throws MalformedMessageException {
        if (read < 0) {
            throw new MalformedMessageException("unexpected EOF");
        }
        return read;
    }
}
