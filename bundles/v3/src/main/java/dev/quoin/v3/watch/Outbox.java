package dev.quoin.v3.watch;

import com.google.protobuf.ByteString;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.calls.stream.GatheredMessages;
import dev.quoin.v3.call.MessageWriter;
import io.grpc.ServerCall;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * The frames of one stream on their way to the connection, in order. A large one is written in parts as the connection takes them,
 * so that it is not copied for each of its watchers. Small ones are gathered until {@link #flush}. On the stream's event loop.
 */
final class Outbox {
    /** Bytes that may wait in the transport before the stream holds back. */
    static final Threshold READY_BYTES = Threshold.bytes("watch-frame", 256 << 10);

    private final ServerCall<?, Frame> call;
    private final boolean inProcess;
    private final GatheredMessages<Frame> gathered;
    private final ArrayDeque<Outgoing> frames = new ArrayDeque<>(2);

    /** The writer of the first frame while that is being written in parts, and otherwise null. */
    private @Nullable MessageWriter writer;

    /** The parts of the first frame that {@link #writer} has not been given yet. */
    private Iterator<ByteString> parts = Collections.emptyIterator();

    private long bytes;

    /**
     * Size of the last frame sent to an in-process caller, until that caller asks for the next. It is counted here because
     * no endpoint charges it.
     */
    private long handedOver;

    Outbox(ServerCall<?, Frame> call) {
        this.call = call;
        this.inProcess = !MessageWriter.supported(call);
        this.gathered = new GatheredMessages<>(call);
    }

    /** Queues a frame behind the others. */
    void add(Outgoing frame) {
        frames.add(frame);
        bytes += frame.heapBytes();
    }

    /** Writes frames while the call is ready. Returns true if all are written and the call is still ready. */
    boolean write() {
        while (call.isReady()) {
            Outgoing frame = frames.peek();
            if (frame == null) {
                handedOver = 0;
                return true;
            }
            if (frame instanceof Frame whole && (whole.size() <= READY_BYTES.get() || inProcess)) {
                gathered.send(whole);
                handedOver = inProcess ? whole.size() : 0;
            } else if (!writeParts(frame)) {
                return false;
            }
            frames.remove();
            bytes -= frame.heapBytes();
        }
        return false;
    }

    /** Hands the gathered frames to the transport, and returns whether the call is still ready. It must follow {@link #write}. */
    boolean flush() {
        gathered.flush();
        return call.isReady();
    }

    /** Continues to write the first frame while the call is ready, and returns whether it is complete. */
    private boolean writeParts(Outgoing frame) {
        if (writer == null) {
            gathered.flush();
            writer = new MessageWriter(call, frame.size());
            parts = frame.parts();
            writer.add(parts.next());
        }
        while (writer.write()) {
            if (!parts.hasNext()) {
                writer = null;
                parts = Collections.emptyIterator();
                return true;
            }
            writer.add(parts.next());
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
        parts = Collections.emptyIterator();
    }
}
