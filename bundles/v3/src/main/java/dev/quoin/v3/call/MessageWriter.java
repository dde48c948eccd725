package dev.quoin.v3.call;

import com.google.protobuf.ByteString;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.calls.stream.TransportStream;
import io.grpc.ServerCall;
import java.nio.ByteBuffer;
import java.util.Objects;

/**
 * Writes one gRPC message in parts, as the connection takes them. grpc-java's API would copy the whole message into direct
 * memory before it sends the first byte. On the call's event loop.
 */
public final class MessageWriter {
    /** Bytes in one buffer, and bytes that may wait in the transport before the call is not ready. */
    private static final int PART_BYTES = 64 << 10;

    private static final Threshold PART_BYTES_MAX = Threshold.bytes("message-part", PART_BYTES);

    /** The array through which an event loop copies each part, since a transport buffer accepts only arrays. */
    private static final ThreadLocal<byte[]> PART = ThreadLocal.withInitial(() -> new byte[PART_BYTES]);

    private final ServerCall<?, ?> call;
    private final TransportStream stream;
    private final int length;
    private ByteString pending;
    private long left;

    /** Begins a message of {@code length} bytes. The call must be {@link #supported}, and its headers must have been sent. */
    public MessageWriter(ServerCall<?, ?> call, int length) {
        this.call = call;
        this.stream = Objects.requireNonNull(TransportStream.of(call));
        this.length = length;
        this.left = (long) TransportStream.PREFIX_BYTES + length;
        this.pending =
                ByteString.copyFrom(TransportStream.putPrefix(ByteBuffer.allocate(TransportStream.PREFIX_BYTES), length)
                        .flip());
    }

    /** Whether a call has a connection to write to; an in-process call has none. */
    public static boolean supported(ServerCall<?, ?> call) {
        return TransportStream.of(call) != null;
    }

    /** Adds the next bytes of the message. */
    public void add(ByteString bytes) {
        pending = pending.concat(bytes);
    }

    /** Writes while the call is ready, and returns whether all added bytes have been written. */
    public boolean write() {
        while (!pending.isEmpty() && call.isReady()) {
            int size = Math.min(PART_BYTES_MAX.get(), pending.size());
            byte[] part = PART.get();
            pending.substring(0, size).copyTo(part, 0);
            pending = pending.substring(size);
            left -= size;
            if (left == 0) {
                stream.count(length);
            }
            stream.write(part, size);
        }
        return pending.isEmpty();
    }
}
