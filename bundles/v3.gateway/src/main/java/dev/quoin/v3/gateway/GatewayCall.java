package dev.quoin.v3.gateway;

import com.google.protobuf.Message;
import dev.quoin.api.endpoint.HttpUpload;
import dev.quoin.api.endpoint.WebSocket;
import dev.quoin.api.memory.CallTypes;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.server.EtcdError;
import dev.quoin.v3.gateway.Routes.Route;
import dev.quoin.v3.gateway.json.JsonException;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request or WebSocket and its gRPC call. Confined to the connection's event loop, where gRPC delivers its
 * callbacks too. The call starts with the first request, so malformed input never reaches the channel.
 */
final class GatewayCall extends ClientCall.Listener<Message> implements HttpUpload, WebSocket.Listener {

    /** What a call needs from the gateway. */
    record Context(
            Route route,
            Version version,
            long messageBytesMax,
            Charge memory,
            CallSlots slots,
            Executor loop,
            Consumer<GatewayCall> ended) {}

    private final Context context;
    private final ClientCall<Message, Message> call;
    private final Metadata metadata;
    private final Output output;
    private final RequestMemory memory;
    private final RequestDecoder decoder;
    private final ResponseFlow responses;
    private final Runnable turn;

    /** Requests that arrived before the call had a slot: those of one part at most, because reading pauses then. */
    private final List<Message> unsent = new ArrayList<>();

    /** The request of a method that takes one, until the body ends. */
    private @Nullable Message request;

    private @Nullable Runnable resumeReading;
    private @Nullable Status closedWith;
    private boolean entered;
    private boolean started;
    private boolean halfClosed;
    private boolean ended;

    GatewayCall(Context context, ClientCall<Message, Message> call, Metadata metadata, Output output) {
        this.context = context;
        this.call = call;
        this.metadata = metadata;
        this.output = output;
        Route route = context.route();
        Charge.Work work = CallTypes.of(route.method().getFullMethodName());
        // The member admits a watch's events. What is charged here is only the text that the client has not read.
        context.memory().classify(work == Charge.Work.WATCH ? Charge.Work.SLOW_WATCH : work);
        memory = new RequestMemory(context.memory(), !route.streamsRequests());
        decoder = new RequestDecoder(route.request(), context.version().dialect(), context.messageBytesMax(), memory);
        responses = new ResponseFlow(
                output, context.loop(), context.memory().child(Charge.Kind.RESPONSE), route.streamsResponses());
        turn = () -> context.loop().execute(this::start);
    }

    /** Ends the call with an error; any thread. */
    void abort(Status status) {
        context.loop().execute(() -> fail(status));
    }

    // From the client.

    @Override
    public boolean part(byte[] bytes, Runnable resume) {
        // As in etcd, what follows the only request is ignored.
        if (ended || request != null) {
            return true;
        }
        try {
            decoder.decode(bytes, this::accept);
        } catch (JsonException e) {
            fail(malformed(e));
        } catch (StatusException e) {
            fail(e.getStatus());
        }
        if (!ended
                && !memory.reserveRest(
                        context.messageBytesMax(), () -> context.loop().execute(this::onReady))) {
            resumeReading = resume;
            return false;
        }
        if (ended || !entered) {
            return true;
        }
        if (started && call.isReady()) {
            memory.taken();
            return true;
        }
        resumeReading = resume;
        return false;
    }

    @Override
    public void end() {
        if (ended || halfClosed) {
            return;
        }
        try {
            Message last = request == null ? decoder.finish() : request;
            if (last == null && !context.route().streamsRequests()) {
                last = context.route().request();
            }
            if (last != null) {
                unsent.add(last);
                CallTypes.reclassify(context.memory(), last);
            }
            // Only the member keeps it.
            if (request != null) {
                request = context.route().request();
            }
            halfClosed = true;
            send();
        } catch (JsonException e) {
            fail(malformed(e));
        } catch (StatusException e) {
            fail(e.getStatus());
        }
    }

    @Override
    public void aborted(Throwable cause) {
        closed();
    }

    @Override
    public boolean message(byte[] bytes, Runnable resume) {
        boolean more = part(bytes, resume);
        if (request != null) {
            end();
        }
        return more;
    }

    @Override
    public void closed() {
        if (!ended) {
            release();
        }
    }

    private boolean accept(Message message) {
        if (!context.route().streamsRequests()) {
            request = message;
            return false;
        }
        unsent.add(message);
        send();
        return true;
    }

    private void send() {
        if (started) {
            unsent.forEach(call::sendMessage);
            unsent.clear();
            if (halfClosed) {
                call.halfClose();
            }
        } else if (!entered) {
            entered = true;
            if (context.slots().enter(turn)) {
                start();
            }
        }
    }

    private void start() {
        if (!ended) {
            started = true;
            call.start(this, metadata);
            call.request(1);
            send();
        }
    }

    /** Up to 3.5, etcd gives no code to a malformed request in a stream. */
    private Status malformed(JsonException failure) {
        boolean withoutCode =
                context.route().streamsRequests() && !context.version().atLeast(Version.V3_6);
        return (withoutCode ? Status.UNKNOWN : Status.INVALID_ARGUMENT).withDescription(failure.getMessage());
    }

    // From gRPC.

    @Override
    public void onMessage(Message response) {
        responses.write(response, () -> {
            if (closedWith != null) {
                finish(closedWith);
            } else {
                call.request(1);
            }
        });
    }

    @Override
    public void onReady() {
        if (started && unsent.isEmpty()) {
            memory.taken();
        }
        Runnable resume = resumeReading;
        resumeReading = null;
        if (resume != null) {
            resume.run();
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        closedWith = forClient(status);
        if (!responses.busy()) {
            finish(closedWith);
        }
    }

    /** Replaces the statuses that grpc-java makes up when the channel's bundle stops, so that the client tries again. */
    static Status forClient(Status status) {
        if (status.getCode() == Status.Code.UNAVAILABLE
                && String.valueOf(status.getDescription()).contains("shutdown")) {
            return status.withDescription(EtcdError.STOPPED.text());
        }
        // A status of the server has no cause. This one means that taking a response from the channel threw.
        if (status.getCode() == Status.Code.CANCELLED && status.getCause() != null) {
            return Status.UNAVAILABLE.withDescription("failed to read the response: " + status.getCause());
        }
        return status;
    }

    private void finish(Status status) {
        if (!status.isOk()) {
            fail(status);
        } else if (!ended) {
            release();
            output.end();
        }
    }

    private void fail(Status status) {
        if (!ended) {
            release();
            Version version = context.version();
            boolean inStream = entered && context.route().streamsResponses();
            output.fail(version.httpStatus(status), inStream ? version.streamError(status) : version.error(status));
        }
    }

    private void release() {
        ended = true;
        responses.discard();
        if (started && closedWith == null) {
            call.cancel("the HTTP request has ended", null);
        }
        if (entered) {
            context.slots().leave(turn);
        }
        // Lets the endpoint read on, so that it notices the end of the connection.
        onReady();
        context.ended().accept(this);
    }
}
