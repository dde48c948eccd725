package dev.quoin.v3.call;

import com.google.protobuf.ByteString;
import dev.quoin.api.jvm.Threshold;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.internal.AbstractServerStream;
import io.grpc.internal.MessageFramer;
import io.grpc.internal.ServerStream;
import io.grpc.internal.StatsTraceContext;
import io.grpc.internal.WritableBuffer;
import io.grpc.internal.WritableBufferAllocator;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.function.Supplier;

/**
 * Writes one gRPC message in parts, as the connection takes them. On the call's event loop.
 *
 * <p>grpc-java's API copies a whole message into direct memory before it sends the first byte, and cannot reset a stream. So this
 * class goes to the call's transport stream, through four private fields: look here when grpc-java's version changes.
 */
public final class MessageWriter {
    /** Bytes in one buffer, and bytes that may wait in the transport before the call is not ready. */
    private static final int PART_BYTES = 64 << 10;

    private static final Threshold PART_BYTES_MAX = Threshold.bytes("message-part", PART_BYTES);

    /** Size of gRPC's message prefix: a compression flag and the message's length. */
    private static final int PREFIX_BYTES = 5;

    /** The array through which an event loop copies each part, since a transport buffer accepts only arrays. */
    private static final ThreadLocal<byte[]> PART = ThreadLocal.withInitial(() -> new byte[PART_BYTES]);

    private static final Class<?> CALL = callClass();
    private static final Field STREAM = field(CALL, "stream");
    private static final Field MESSAGE_SENT = field(CALL, "messageSent");
    private static final Field FRAMER = field(AbstractServerStream.class, "framer");
    private static final Field ALLOCATOR = field(MessageFramer.class, "bufferAllocator");

    private final ServerCall<?, ?> call;
    private final AbstractServerStream stream;
    private final WritableBufferAllocator allocator;
    private final int length;
    private ByteString pending;
    private long left;

    /** Begins a message of {@code length} bytes. The call must be {@link #supported}, and its headers must have been sent. */
    public MessageWriter(ServerCall<?, ?> call, int length) {
        this.call = call;
        this.stream = (AbstractServerStream) get(STREAM, transportCall(call));
        this.allocator = (WritableBufferAllocator) get(ALLOCATOR, get(FRAMER, stream));
        this.length = length;
        this.left = (long) PREFIX_BYTES + length;
        this.pending = ByteString.copyFrom(
                ByteBuffer.allocate(PREFIX_BYTES).put((byte) 0).putInt(length).flip());
        try {
            MESSAGE_SENT.setBoolean(transportCall(call), true);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Whether a call has a connection to write to; an in-process call has none. */
    public static boolean supported(ServerCall<?, ?> call) {
        Object own = transportCall(call);
        return CALL.isInstance(own) && get(STREAM, own) instanceof AbstractServerStream;
    }

    /**
     * Returns grpc-java's own call object. The endpoint wraps it in a class that is private to that bundle, and exposes it
     * as a {@link Supplier}.
     */
    private static Object transportCall(ServerCall<?, ?> call) {
        return call instanceof Supplier<?> wrapper ? wrapper.get() : call;
    }

    /** Ends a call and drops what it has not written. {@link ServerCall#close} would wait until the client has read that. */
    public static void reset(ServerCall<?, ?> call, Status status) {
        Object own = transportCall(call);
        if (CALL.isInstance(own)) {
            ((ServerStream) get(STREAM, own)).cancel(status);
        }
    }

    /** Adds the next bytes of the message. */
    public void add(ByteString bytes) {
        pending = pending.concat(bytes);
    }

    /** Writes while the call is ready, and returns whether all added bytes have been written. */
    public boolean write() {
        while (!pending.isEmpty() && call.isReady()) {
            int size = Math.min(PART_BYTES_MAX.get(), pending.size());
            WritableBuffer buffer = allocator.allocate(size);
            byte[] part = PART.get();
            pending.substring(0, size).copyTo(part, 0);
            buffer.write(part, 0, size);
            pending = pending.substring(size);
            left -= size;
            if (left == 0) {
                StatsTraceContext meters = stream.statsTraceContext();
                meters.outboundMessage(0);
                meters.outboundUncompressedSize(length);
            }
            stream.deliverFrame(buffer, false, true, left == 0 ? 1 : 0);
        }
        return pending.isEmpty();
    }

    private static Class<?> callClass() {
        try {
            return Class.forName("io.grpc.internal.ServerCallImpl", false, ServerStream.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new LinkageError("this version of grpc-java is not supported", e);
        }
    }

    private static Field field(Class<?> type, String name) {
        try {
            Field field = type.getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (NoSuchFieldException e) {
            throw new LinkageError("this version of grpc-java is not supported", e);
        }
    }

    private static Object get(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
