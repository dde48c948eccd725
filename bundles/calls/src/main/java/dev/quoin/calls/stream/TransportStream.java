package dev.quoin.calls.stream;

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
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a call's responses, on their way to its connection. The call's headers must have been sent. It is used by the
 * thread that sends the call's messages.
 *
 * <p>grpc-java's API writes exactly one whole message at a time, and cannot reset a stream. So this class goes to the call's
 * transport stream, through four private fields: look here when grpc-java's version changes.
 */
public final class TransportStream {
    /** Size of gRPC's message prefix: a compression flag and the message's length. */
    public static final int PREFIX_BYTES = 5;

    private static final Class<?> CALL = callClass();
    private static final Field STREAM = field(CALL, "stream");
    private static final Field MESSAGE_SENT = field(CALL, "messageSent");
    private static final Field FRAMER = field(AbstractServerStream.class, "framer");
    private static final Field ALLOCATOR = field(MessageFramer.class, "bufferAllocator");

    private final Object call;
    private final AbstractServerStream stream;
    private final WritableBufferAllocator allocator;

    /** The messages that end in the next write. */
    private int messages;

    private TransportStream(Object call, AbstractServerStream stream) {
        this.call = call;
        this.stream = stream;
        this.allocator = (WritableBufferAllocator) get(ALLOCATOR, get(FRAMER, stream));
    }

    /** Returns the stream of a call, or null if the call has no connection to write to, as within a process. */
    public static @Nullable TransportStream of(ServerCall<?, ?> call) {
        Object own = transportCall(call);
        return CALL.isInstance(own) && get(STREAM, own) instanceof AbstractServerStream stream
                ? new TransportStream(own, stream)
                : null;
    }

    /** Ends a call and drops what it has not written. {@link ServerCall#close} would wait until the client has read that. */
    public static void reset(ServerCall<?, ?> call, Status status) {
        Object own = transportCall(call);
        if (CALL.isInstance(own)) {
            ((ServerStream) get(STREAM, own)).cancel(status);
        }
    }

    /** Puts the prefix of an uncompressed message into a buffer, and returns that buffer. */
    public static ByteBuffer putPrefix(ByteBuffer target, int length) {
        return target.put((byte) 0).putInt(length);
    }

    /** Counts a message of {@code length} bytes, which the next {@link #write} completes. */
    public void count(int length) {
        messages++;
        StatsTraceContext meters = stream.statsTraceContext();
        meters.outboundMessage(0);
        meters.outboundUncompressedSize(length);
    }

    /** Copies the first {@code length} bytes of an array to the connection. They may be part of a message, or several. */
    public void write(byte[] bytes, int length) {
        try {
            MESSAGE_SENT.setBoolean(call, true);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
        int offset = 0;
        while (offset < length) {
            // The allocator may return less than was asked for.
            WritableBuffer buffer = allocator.allocate(length - offset);
            int size = Math.min(length - offset, buffer.writableBytes());
            buffer.write(bytes, offset, size);
            offset += size;
            stream.deliverFrame(buffer, false, true, offset == length ? messages : 0);
        }
        messages = 0;
    }

    /**
     * Returns grpc-java's own call object. The endpoint wraps it in a class that is private to that bundle, and exposes it
     * as a {@link Supplier}.
     */
    private static Object transportCall(ServerCall<?, ?> call) {
        return call instanceof Supplier<?> wrapper ? wrapper.get() : call;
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
