package dev.quoin.calls.stream;

import dev.quoin.api.jvm.Threshold;
import io.grpc.ServerCall;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the small messages of a stream in one write. The transport's work for a write, with its buffer, command, promise and
 * charge, is many times that of copying a small message. It is not thread-safe.
 *
 * <p>Its user must call {@link #flush} before its task ends, and before it writes to the call in another way. The gathered
 * messages are not charged until then, since they are few and refer to events that the task holds anyway.
 *
 * @param <R> the type of the call's responses
 */
public final class GatheredMessages<R extends GatheredMessages.Message> {
    /** The most bytes in one write of several messages. It is the usual size of an HTTP/2 frame. */
    private static final Threshold BYTES_MAX = Threshold.bytes("gathered-messages", 16 << 10);

    /** A response that is already encoded. */
    public interface Message {
        /** Returns its length in bytes. */
        int size();

        /** Puts all its bytes into a buffer. */
        void copyTo(ByteBuffer target);
    }

    private final ServerCall<?, R> call;
    private final @Nullable TransportStream stream;
    private List<R> messages = new ArrayList<>();
    private int bytes;

    public GatheredMessages(ServerCall<?, R> call) {
        this.call = call;
        this.stream = TransportStream.of(call);
    }

    /** Sends a message after the earlier ones, at the latest with the next {@link #flush}. */
    public void send(R message) {
        long size = (long) TransportStream.PREFIX_BYTES + message.size();
        int bytesMax = stream == null ? 0 : BYTES_MAX.get();
        if (bytes + size > bytesMax) {
            flush();
        }
        if (size > bytesMax) {
            call.sendMessage(message);
        } else {
            messages.add(message);
            bytes += (int) size;
        }
    }

    /** Hands the gathered messages to the transport. */
    public void flush() {
        if (stream == null || messages.isEmpty()) {
            return;
        }
        ByteBuffer all = ByteBuffer.allocate(bytes);
        for (R message : messages) {
            message.copyTo(TransportStream.putPrefix(all, message.size()));
            stream.count(message.size());
        }
        // A new list, so that an idle stream does not keep a long array.
        messages = new ArrayList<>();
        bytes = 0;
        stream.write(all.array(), all.position());
    }
}
