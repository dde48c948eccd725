package dev.quoin.v3.watch;

import dev.quoin.v3.call.MessageWriter;
import io.grpc.ServerCall;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The frames of one stream on their way to the connection, in order. A large one is written in parts as the connection takes them,
 * so that it is not copied for each of its watchers. On the stream's event loop.
 */
final class Outbox {
    /** Bytes that may wait in the transport before the stream holds back. */
    static final int READY_BYTES = 256 << 10;

    private final ServerCall<?, Frame> call;
    private final ArrayDeque<Frame> frames = new ArrayDeque<>(2);

    /** Writes the first frame, where that goes in parts. */
    private @Nullable MessageWriter writer;

    private long bytes;

    /** The last frame for a caller in this process, until that asks for the next. No endpoint charges it. */
    private long handedOver;

    Outbox(ServerCall<?, Frame> call) {
        this.call = call;
    }

    /** Queues a frame behind the others. */
    void add(Frame frame) {
        frames.add(frame);
        bytes += frame.size();
    }

    /** Writes as far as the connection takes it; true where all is written and it takes more. */
    boolean write() {
        while (call.isReady()) {
            Frame frame = frames.peek();
            if (frame == null) {
                handedOver = 0;
                return true;
            }
            if (frame.size() > READY_BYTES && MessageWriter.supported(call)) {
                if (writer == null) {
                    writer = new MessageWriter(call, frame.size());
                    writer.add(frame.bytes());
                }

                if (!writer.write()) {
                    return false;
                }
                writer = null;
            } else {
                call.sendMessage(frame);
                handedOver = MessageWriter.supported(call) ? 0 : frame.size();
            }
            frames.remove();
            bytes -= frame.size();
        }
        return false;
    }

    /** The bytes of the frames that are not written whole, or not taken. */
    long heldBytes() {
        return bytes + handedOver;
    }

    void clear() {
        frames.clear();
        writer = null;
    }
}
