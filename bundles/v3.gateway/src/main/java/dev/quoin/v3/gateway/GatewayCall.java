package dev.quoin.v3.gateway;

import com.google.protobuf.Message;
import dev.quoin.api.endpoint.HttpUpload;
import dev.quoin.api.endpoint.WebSocket;
import dev.quoin.v3.gateway.ResponseBudget.Response;
import dev.quoin.v3.gateway.Routes.Route;
import dev.quoin.v3.gateway.json.JsonException;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request or WebSocket and its gRPC call. Confined to the connection's event loop, where gRPC delivers its
 * callbacks too. The call starts with the first request, so malformed input never reaches the channel.
 */
final class GatewayCall extends ClientCall.Listener<Response> implements HttpUpload, WebSocket.Listener {

    /** What a call needs from the gateway. */
    record Context(
            Route route,
            Version version,
            long messageBytesMax,
            ResponseBudget budget,
            Executor loop,
            Consumer<GatewayCall> ended) {}

    private final Context context;
    private final ClientCall<Message, Response> call;
    private final Metadata metadata;
    private final Output output;
    private final RequestDecoder decoder;
    private final ResponseFlow responses;

    /** The request of a method that takes one, until the body ends. */
    private @Nullable Message request;

    private @Nullable Runnable resumeReading;
    private @Nullable Status closedWith;
    private boolean started;
    private boolean halfClosed;
    private boolean ended;

    GatewayCall(Context context, ClientCall<Message, Response> call, Metadata metadata, Output output) {
        this.context = context;
        this.call = call;
        this.metadata = metadata;
        this.output = output;
        Route route = context.route();
        decoder = new RequestDecoder(route.request(), context.version().dialect(), context.messageBytesMax());
        responses = new ResponseFlow(output, context.loop(), context.budget(), route.streamsResponses());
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
        if (ended || !started || call.isReady()) {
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
            start();
            if (last != null) {
                call.sendMessage(last);
            }
            halfClosed = true;
            call.halfClose();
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
        start();
        call.sendMessage(message);
        return true;
    }

    private void start() {
        if (!started) {
            started = true;
            call.start(this, metadata);
            call.request(1);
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
    public void onMessage(Response response) {
        Status status = responses.write(response, () -> {
            if (closedWith != null) {
                finish(closedWith);
            } else {
                call.request(1);
            }
        });
        if (!status.isOk()) {
            fail(status);
        }
    }

    @Override
    public void onReady() {
        Runnable resume = resumeReading;
        resumeReading = null;
        if (resume != null) {
            resume.run();
        }
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        closedWith = status;
        if (!responses.busy()) {
            finish(status);
        }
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
            boolean inStream = started && context.route().streamsResponses();
            output.fail(version.httpStatus(status), inStream ? version.streamError(status) : version.error(status));
        }
    }

    private void release() {
        ended = true;
        responses.discard();
        if (started && closedWith == null) {
            call.cancel("the HTTP request has ended", null);
        }
        // Lets the endpoint read on, so that it notices the end of the connection.
        onReady();
        context.ended().accept(this);
    }
}
