package dev.quoin.endpoint.grpc;

import dev.quoin.calls.CallMemory;
import io.netty.buffer.ByteBuf;

/** Follows the messages of one gRPC stream through its DATA frames, and tells what each frame has to be charged. */
final class MessageBounds {
    /** A flag and a length stand before each message. */
    private static final int PREFIX_BYTES = 5;

    /** The objects that keep a frame. A larger frame is covered by its message's charge. */
    static final int FRAME_BYTES = 128;

    /** No gzip data grows by more when it is decompressed. */
    private static final int INFLATION_MAX = 1032;

    private final int messageBytesMax;
    private final CallMemory memory;
    private int prefixSeen;
    private long missing;
    private boolean compressed;
    private boolean anyWhole;

    /** For the message that has begun. */
    private long charged;

    MessageBounds(int messageBytesMax, CallMemory memory) {
        this.messageBytesMax = messageBytesMax;
        this.memory = memory;
    }

    /** Whether a message has begun and not ended. */
    boolean withinMessage() {
        return prefixSeen > 0;
    }

    /** Whether a message has ended. */
    boolean anyWhole() {
        return anyWhole;
    }

    /** What is still to come of the message that has begun. */
    long missing() {
        return prefixSeen == PREFIX_BYTES && missing <= messageBytesMax ? missing : 0;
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
                    // grpc-java refuses a larger one when it gets to it; until then the window bounds what comes.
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
