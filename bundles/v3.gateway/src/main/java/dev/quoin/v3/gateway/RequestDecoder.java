package dev.quoin.v3.gateway;

import com.google.protobuf.Message;
import dev.quoin.v3.gateway.json.Dialect;
import dev.quoin.v3.gateway.json.JsonException;
import dev.quoin.v3.gateway.json.JsonScanner;
import dev.quoin.v3.gateway.json.MessageReader;
import dev.quoin.v3.gateway.json.TooLargeException;
import io.grpc.Status;
import io.grpc.StatusException;
import java.io.ByteArrayOutputStream;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Turns the parts of a body into requests. A body is a sequence of JSON values, cut into parts anywhere. */
final class RequestDecoder {

    private final Message prototype;
    private final Dialect dialect;
    private final long messageBytesMax;
    private final RequestMemory memory;
    private JsonScanner scanner = new JsonScanner();
    private @Nullable ByteArrayOutputStream incomplete;

    /**
     * A decoder for one body.
     *
     * @param messageBytesMax limit of a request in protobuf's encoding
     */
    RequestDecoder(Message prototype, Dialect dialect, long messageBytesMax, RequestMemory memory) {
        this.memory = memory;
        this.prototype = prototype;
        this.dialect = dialect;
        this.messageBytesMax = messageBytesMax;
    }

    /** Limit of a request's JSON text, which leaves room for base64, field names and indentation. */
    static long textBytesMax(long messageBytesMax) {
        return Math.min(2 * messageBytesMax, Integer.MAX_VALUE / 2);
    }

    /** Passes each request that the part completes to the receiver, until that returns false. */
    void decode(byte[] part, Predicate<Message> receiver) throws JsonException, StatusException {
        int from = 0;
        while (from < part.length) {
            int end = scanner.scan(part, from, part.length);
            if (!scanner.started()) {
                return;
            }
            int length = (end < 0 ? part.length : end) - from;
            long textBytes = (long) length + (incomplete == null ? 0 : incomplete.size());
            if (textBytes > textBytesMax(messageBytesMax)) {
                throw tooLarge(textBytes);
            }
            if (end < 0) {
                memory.buffered(textBytes);
            }
            if (end < 0 && incomplete == null) {
                incomplete = new ByteArrayOutputStream(length);
            }
            if (incomplete != null) {
                incomplete.write(part, from, length);
            }
            if (end < 0 || !receiver.test(read(part, from, end))) {
                return;
            }
            from = end;
        }
    }

    /** The body has ended; returns the request that this completes, if any. */
    @Nullable
    Message finish() throws JsonException, StatusException {
        if (!scanner.started()) {
            return null;
        }
        scanner.finish();
        return read(new byte[0], 0, 0);
    }

    /** Reads the buffered text if there is any, else the given one. */
    private Message read(byte[] part, int from, int to) throws JsonException, StatusException {
        ByteArrayOutputStream buffered = incomplete;
        incomplete = null;
        scanner = new JsonScanner();
        memory.decoding(buffered == null ? to - from : buffered.size());
        Message request;
        try {
            request = buffered == null
                    ? MessageReader.read(part, from, to, prototype, dialect, memory::object)
                    : MessageReader.read(
                            buffered.toByteArray(), 0, buffered.size(), prototype, dialect, memory::object);
        } catch (TooLargeException e) {
            throw memory.objectRefusal();
        }
        if (request.getSerializedSize() > messageBytesMax) {
            throw tooLarge(request.getSerializedSize());
        }
        return request;
    }

    private StatusException tooLarge(long bytes) {
        return Status.RESOURCE_EXHAUSTED
                .withDescription("grpc: received message larger than max (" + bytes + " vs. " + messageBytesMax + ")")
                .asException();
    }
}
