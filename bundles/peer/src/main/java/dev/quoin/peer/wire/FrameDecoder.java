package dev.quoin.peer.wire;

import dev.quoin.api.raft.Message;
import dev.quoin.rpc.wire.MalformedMessageException;
import io.netty.buffer.ByteBuf;
import java.util.Arrays;
import java.util.function.ObjLongConsumer;

/**
 * Decodes frames incrementally from the bytes of one connection. The buffer grows with the bytes that a peer has sent,
 * not with the length that it announces. Not thread-safe.
 */
public abstract class FrameDecoder {
    /** etcd's limit for a frame. */
    public static final long FRAME_BYTES_MAX = 512L << 20;

    private static final int BUFFER_BYTES = 8 << 10;
    /** A buffer that has grown beyond this size is dropped once it is empty. */
    private static final int BUFFER_BYTES_KEPT = 1 << 20;

    private byte[] buffer = new byte[BUFFER_BYTES];
    private int from;
    private int end;
    private int needed = 1;

    /** @param first the length of the first part that {@link #read} gets */
    FrameDecoder(int first) {
        needed = first;
    }

    /**
     * Consumes all readable bytes.
     *
     * @param messages receives each message and the size of its frame, except for stream heartbeats
     */
    public void feed(ByteBuf in, ObjLongConsumer<Message> messages) throws MalformedMessageException {
        while (in.isReadable()) {
            int count = Math.min(in.readableBytes(), room());
            in.readBytes(buffer, end, count);
            end += count;
            while (end - from >= needed) {
                int start = from;
                int length = needed;
                from += length;
                needed = read(buffer, start, start + length, messages);
            }
        }
        if (from == end) {
            from = 0;
            end = 0;
            if (buffer.length > BUFFER_BYTES_KEPT) {
                buffer = new byte[BUFFER_BYTES];
            }
        }
    }

    /** Decodes one part of a frame, and returns the length of the next part, which is at least 1. */
    abstract int read(byte[] bytes, int start, int stop, ObjLongConsumer<Message> messages)
            throws MalformedMessageException;

    /** Reads an announced length, and checks that it fits into a frame that already has {@code before} bytes. */
    static int length(byte[] bytes, int at, long before) throws MalformedMessageException {
        long length = number(bytes, at);
        if (length < 0 || length > FRAME_BYTES_MAX - before) {
            throw new MalformedMessageException(
                    "frame of " + Long.toUnsignedString(length) + " bytes is larger than " + FRAME_BYTES_MAX);
        }
        return (int) length;
    }

    static long number(byte[] bytes, int at) {
        long value = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            value = (value << Byte.SIZE) | (bytes[at + i] & 0xff);
        }
        return value;
    }

    /** Compacts or grows the buffer if it is full, and returns its free space. */
    private int room() {
        if (from > 0 && (end == buffer.length || from == end)) {
            System.arraycopy(buffer, from, buffer, 0, end - from);
            end -= from;
            from = 0;
        }
        if (end == buffer.length) {
            // One incomplete part fills the buffer. Room for the next part's start saves growing it for each read.
            buffer = Arrays.copyOf(buffer, (int) Math.min(2L * buffer.length, (long) needed + BUFFER_BYTES));
        }
        return buffer.length - end;
    }
}
