package dev.quoin.v3.gateway;

import com.google.protobuf.Message;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** Limits the bytes of large responses that are held, decoded, until their clients have read the JSON. Thread-safe. */
final class ResponseBudget {

    /** Smaller responses are not counted, so they never fail because of large ones. */
    private static final int COUNTED_BYTES_MIN = 256 * 1024;

    private static final int NESTING_MAX = 1024;

    /** A response of {@code bytes}; the message is null if it did not fit. Has to be released. */
    record Response(@Nullable Message message, int bytes) {}

    private final long limit;
    private long used;

    ResponseBudget(long limit) {
        this.limit = limit;
    }

    long limit() {
        return limit;
    }

    /** A marshaller that decodes a response only if it fits. */
    Marshaller<Response> marshaller(Message prototype) {
        Marshaller<Message> decoder = ProtoUtils.marshallerWithRecursionLimit(prototype, NESTING_MAX);
        return new Marshaller<>() {
            @Override
            public InputStream stream(Response response) {
                throw new UnsupportedOperationException("the gateway only receives responses");
            }

            @Override
            public Response parse(InputStream stream) {
                int bytes = size(stream);
                if (bytes >= COUNTED_BYTES_MIN && !take(bytes)) {
                    return new Response(null, bytes);
                }
                try {
                    return new Response(decoder.parse(stream), bytes);
                } catch (RuntimeException e) {
                    release(new Response(prototype, bytes));
                    throw e;
                }
            }
        };
    }

    void release(Response response) {
        if (response.message() != null && response.bytes() >= COUNTED_BYTES_MIN) {
            synchronized (this) {
                used -= response.bytes();
            }
        }
    }

    private synchronized boolean take(int bytes) {
        if (used + bytes > limit) {
            return false;
        }
        used += bytes;
        return true;
    }

    private static int size(InputStream stream) {
        try {
            return stream instanceof KnownLength ? stream.available() : 0;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
