package dev.quoin.endpoint.grpc;

import dev.quoin.calls.CallMemory;
import io.netty.buffer.ByteBuf;

/** Tracks message boundaries in the DATA frames of one gRPC stream, and computes the charge for each frame. */
final class MessageBounds {
    /** Each message begins with a compression flag and a length. */
    private static final int PREFIX_BYTES = 5;

    /** The heap overhead of a small frame. That of a larger frame is covered by its message's charge. */
    static final int FRAME_BYTES = 128;

    /** The largest factor by which gzip data can expand. */
    private static final int INFLATION_MAX = 1032;

    private final int messageBytesMax;
    private final CallMemory memory;
    private int prefixSeen;
    private long missing;
    private boolean compressed;
    private boolean anyWhole;

    /** The bytes charged so far for the current message. */
    private long charged;

    MessageBounds(int messageBytesMax, CallMemory memory) {
        this.messageBytesMax = messageBytesMax;
        this.memory = memory;
    }

    /** Whether a message has begun and not ended. */
    boolean withinMessage() {
        return prefixSeen > 0;
    }

    /** Whether at least one complete message has arrived. */
    boolean anyWhole() {
        return anyWhole;
    }

    /** The bytes of the current message that have not arrived yet. */
    long missing() {
        return prefixSeen == PREFIX_BYTES && missing <= messageBytesMax ? missing : 0;
    }

    /** Whether the current message is one that grpc-java rejects. */
    boolean isTooLarge() {
        return prefixSeen == PREFIX_BYTES && missing > messageBytesMax;
    }

    /** Returns the bytes to charge: each message whole, as soon as its length is known. */
    long advance(ByteBuf frame) {
        long bytes = 0;
        if (withinMessage() && frame.readableBytes() < 4 * FRAME_BYTES) {
            bytes = FRAME_BYTES;
            charged += bytes;
        }
        for (int at = frame.readerIndex(); at < frame.writerIndex(); ) {
            if (prefixSeen < PREFIX_BYTES) {
                compressed = prefixSeen == 0 ? frame.getByte(at) != 0 : compressed;
                missing = prefixSeen == 0 ? 0 : (missing << 8) | frame.getUnsignedByte(at);
                at++;
                if (++prefixSeen == PREFIX_BYTES) {
                    // grpc-java rejects an oversized message when it reaches it; until then the window limits the
                    // input.
                    long length = compressed ? Math.min(INFLATION_MAX * missing, messageBytesMax) : missing;
                    long message = CallMemory.messageBytes(missing <= messageBytesMax ? length : 0);
                    bytes += message;
                    charged += message;
                }
            } else {
                int taken = (int) Math.min(missing, frame.writerIndex() - at);
                if (missing > messageBytesMax) {
                    return bytes + frame.writerIndex() - at;
                }
                missing -= taken;
                at += taken;
            }
            if (prefixSeen == PREFIX_BYTES && missing == 0) {
                memory.arrived(charged);
                anyWhole = true;
                prefixSeen = 0;
                charged = 0;
            }
        }
        return bytes;
    }
}
