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

    /** The writer of the first frame while that is being written in parts, and otherwise null. */
    private @Nullable MessageWriter writer;

    private long bytes;

    /**
     * Size of the last frame sent to an in-process caller, until that caller asks for the next. It is counted here because
     * no endpoint charges it.
     */
    private long handedOver;

    Outbox(ServerCall<?, Frame> call) {
        this.call = call;
    }

    /** Queues a frame behind the others. */
    void add(Frame frame) {
        frames.add(frame);
        bytes += frame.size();
    }

    /** Writes frames while the call is ready. Returns true if all are written and the call is still ready. */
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

    /** Returns the size of the frames that are not completely written, or that an in-process caller still holds. */
    long heldBytes() {
        return bytes + handedOver;
    }

    void clear() {
        frames.clear();
        writer = null;
    }
}
