package dev.quoin.simulation;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import com.google.protobuf.TextFormat;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.protobuf.ProtoMethodDescriptorSupplier;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** A call of a real v3 handler, without a transport. As in gRPC, the handler gets a request only after it has asked for one. */
final class GrpcCall<Q, R> extends ServerCall<Q, R> {
    private final MethodDescriptor<Q, R> method;
    private final Descriptors.MethodDescriptor schema;
    private final Executor loop;
    private final Queue<Q> unread = new ArrayDeque<>();
    private final List<ByteString> responses = new ArrayList<>();
    private Listener<Q> listener = new Listener<>() {};
    private long demand;
    private @Nullable Status status;

    GrpcCall(ServerMethodDefinition<Q, R> definition, Executor loop, String token) {
        this.method = definition.getMethodDescriptor();
        this.schema =
                ((ProtoMethodDescriptorSupplier) requireNonNull(method.getSchemaDescriptor())).getMethodDescriptor();
        this.loop = loop;
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), token);
        }
        loop.execute(() -> listener = definition.getServerCallHandler().startCall(this, headers));
    }

    /** Sends a request, given in protobuf's text format. */
    void send(String text) {
        Message.Builder request = DynamicMessage.newBuilder(schema.getInputType());
        try {
            TextFormat.merge(text, request);
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(text, e);
        }
        unread.add(method.parseRequest(request.build().toByteString().newInput()));
        loop.execute(this::deliver);
    }

    private void deliver() {
        while (status == null && demand > 0 && !unread.isEmpty()) {
            demand--;
            listener.onMessage(unread.remove());
            if (method.getType().clientSendsOneMessage()) {
                listener.onHalfClose();
            }
        }
    }

    void cancel() {
        if (status == null) {
            status = Status.CANCELLED;
            loop.execute(() -> listener.onCancel());
        }
    }

    int responseCount() {
        return responses.size();
    }

    <T> T response(int index, Parser<T> parser) {
        try {
            return parser.parseFrom(responses.get(index));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    boolean ended() {
        return status != null;
    }

    @Override
    public void request(int count) {
        demand += count;
        loop.execute(this::deliver);
    }

    @Override
    public void sendHeaders(Metadata headers) {}

    @Override
    public void sendMessage(R response) {
        try {
            responses.add(ByteString.readFrom(method.streamResponse(response)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close(Status outcome, Metadata trailers) {
        status = outcome;
        loop.execute(() -> listener.onComplete());
    }

    @Override
    public boolean isCancelled() {
        return status != null && status.getCode() == Status.Code.CANCELLED;
    }

    @Override
    public MethodDescriptor<Q, R> getMethodDescriptor() {
        return method;
    }

    @Override
    public String toString() {
        return method.getBareMethodName() + " with " + responses.size() + " responses, "
                + (status == null ? "open" : status);
    }
}
