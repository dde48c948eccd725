package dev.quoin.endpoint.grpc;

import dev.quoin.api.memory.Charge;
import dev.quoin.endpoint.connection.Spool;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The DATA frames that arrive while a stream waits for memory. They are queued on the heap, except for the rest of one message,
 * which may be in the {@link Spool}. Confined to the connection's event loop.
 */
final class UnreadInput {
    record Frame(ByteBuf data, boolean last) {}

    private final Charge memory;

    // The order of the input is: frames, spooled, later.
    private final Deque<Frame> frames = new ArrayDeque<>(2);
    private Spool.@Nullable Extent spooled;
    private final Deque<Frame> later = new ArrayDeque<>(1);

    private long heapBytes;

    UnreadInput(Charge memory) {
        this.memory = memory;
    }

    /** Queues a frame. Returns false if there is no memory for it. */
    boolean add(ByteBuf data, boolean last) throws IOException {
        if (spooled != null) {
            spooled.write(data);
            if (!data.isReadable() && !last) {
                return true;
            }
        }
        if (!memory.tryAdd(data.readableBytes() + ChargedStream.FRAME_BYTES)) {
            return false;
        }
        heapBytes += data.readableBytes();
        (spooled == null ? frames : later).add(new Frame(ChargedStream.copy(data), last));
        return true;
    }

    /** Returns the next frame without removing it, or null. */
    @Nullable
    Frame peek() throws IOException {
        if (frames.isEmpty() && spooled != null) {
            if (spooled.isEmpty()) {
                closeSpooled();
                frames.addAll(later);
                later.clear();
            } else {
                byte[] bytes = spooled.read();
                memory.add(bytes.length + ChargedStream.FRAME_BYTES);
                heapBytes += bytes.length;
                frames.add(new Frame(Unpooled.wrappedBuffer(bytes), false));
            }
        }
        return frames.peek();
    }

    /** Removes the frame that {@link #peek} has returned. */
    void remove() {
        int bytes = frames.remove().data.readableBytes();
        heapBytes -= bytes;
        memory.add(-bytes - ChargedStream.FRAME_BYTES);
    }

    long bytesAfterFirstFrame() {
        return heapBytes - (frames.isEmpty() ? 0 : frames.element().data.readableBytes());
    }

    /** Whether this stream holds much, and the memory for waiting calls is running out. */
    boolean crowdsOthers() {
        return heapBytes > Spool.REQUEST_BYTES_MIN / 2
                && !memory.canWait(memory.budget().limit() / 8);
    }

    boolean isSpooling() {
        return spooled != null;
    }

    /** Sends the next bytes to the spool. Returns false if it has no room for them. */
    boolean spool(Spool spool, long bytes) {
        spooled = spool.reserve(bytes);
        return spooled != null;
    }

    void discard() {
        closeSpooled();
        frames.clear();
        later.clear();
    }

    private void closeSpooled() {
        if (spooled != null) {
            spooled.close();
            spooled = null;
        }
    }
}
