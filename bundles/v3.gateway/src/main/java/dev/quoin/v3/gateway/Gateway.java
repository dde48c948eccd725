package dev.quoin.v3.gateway;

import com.google.protobuf.Message;
import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.endpoint.HttpUpload;
import dev.quoin.api.endpoint.WebSocket;
import dev.quoin.api.server.EtcdError;
import dev.quoin.v3.gateway.Routes.Route;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Status;
import io.grpc.StatusException;
import io.netty.util.internal.ThreadExecutorMap;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Routes HTTP requests to gRPC calls. Requests arrive on Netty's event loops. */
final class Gateway {

    private static final Map<String, String> TEXT =
            Map.of("Content-Type", "text/plain; charset=utf-8", "X-Content-Type-Options", "nosniff");

    private static final Pattern LENGTH = Pattern.compile("[0-9]{1,18}");
    private static final List<String> ESSENTIAL = List.of(
            "/deleterange",
            "/compaction",
            "/lease/keepalive",
            "/lease/revoke",
            "/alarm",
            "/status",
            "/unlock",
            "/resign");

    /** Drops the body of a request that has been refused. */
    private static final HttpUpload DISCARD = new HttpUpload() {
        @Override
        public boolean part(byte[] bytes, Runnable resume) {
            return true;
        }

        @Override
        public void end() {}

        @Override
        public void aborted(Throwable cause) {}
    };

    /**
     * What a request is served with.
     *
     * @param channel null while there is nothing to call
     * @param messageBytesMax limit of a request in protobuf's encoding
     */
    record Target(boolean enabled, @Nullable Channel channel, Version version, long messageBytesMax) {}

    private final Set<GatewayCall> calls = ConcurrentHashMap.newKeySet();
    private final CallSlots slots = new CallSlots();

    /** Whether to read the body in parts: for request streams, and where it may be too large for the endpoint. */
    static boolean streams(HttpRequest head, Target target) {
        Route route = route(head, target);
        if (route == null || !head.method().equals("POST")) {
            return false;
        }
        String length = head.header("content-length");
        return route.streamsRequests()
                || !LENGTH.matcher(length).matches()
                || Long.parseLong(length) > RequestDecoder.textBytesMax(target.messageBytesMax());
    }

    static boolean isEssential(HttpRequest head) {
        for (String end : ESSENTIAL) {
            if (head.path().endsWith(end)) {
                return true;
            }
        }
        return false;
    }

    static void fail(HttpResponder responder, Version version, Status status) {
        responder.respond(version.httpStatus(status), HttpOutput.JSON, version.error(status));
    }

    /** Serves a request whose body is complete, or a WebSocket handshake. */
    void handle(HttpRequest request, HttpResponder responder, Target target) {
        Route route = route(request, target);
        if (route != null && WebSocket.requested(request)) {
            upgrade(request, responder, route, target);
            return;
        }
        HttpUpload body = begin(request, responder, target);
        body.part(request.body(), () -> {});
        body.end();
        // The call charges the request itself from here on.
        responder.memory().add(-(long) HttpResponder.REQUEST_COPIES * request.body().length);
    }

    /** Serves a request whose body follows. */
    HttpUpload begin(HttpRequest head, HttpResponder responder, Target target) {
        Route route = route(head, target);
        if (route == null || !head.method().equals("POST")) {
            refuse(head, responder, target, route != null);
            return DISCARD;
        }
        GatewayCall call = open(head, responder, route, target, new HttpOutput(responder, route.streamsResponses()));
        if (call == null) {
            return DISCARD;
        }
        responder.onDisconnect(call::closed);
        return call;
    }

    /** Limits the calls in progress; 0 means no limit. */
    void limitCalls(long max) {
        slots.limit(max);
    }

    /** Ends all calls as a stopping member does. */
    void abortCalls() {
        calls.forEach(call -> call.abort(stopped()));
    }

    private void upgrade(HttpRequest request, HttpResponder responder, Route route, Target target) {
        WebSocketOutput output = new WebSocketOutput();
        GatewayCall call = open(request, responder, route, target, output);
        if (call != null) {
            boolean bearer = request.header("sec-websocket-protocol").startsWith(Forwarding.BEARER);
            output.attach(
                    responder.upgrade(bearer ? Map.of("Sec-WebSocket-Protocol", Forwarding.BEARER) : Map.of(), call));
        }
    }

    /** Null if the request has been answered with an error. */
    private @Nullable GatewayCall open(
            HttpRequest request, HttpResponder responder, Route route, Target target, Output output) {
        try {
            Channel channel = target.channel();
            if (channel == null) {
                throw stopped().asException();
            }
            Executor loop = currentLoop();
            ClientCall<Message, Message> grpc =
                    channel.newCall(route.method(), Forwarding.options(request).withExecutor(loop));
            var context = new GatewayCall.Context(
                    route, target.version(), target.messageBytesMax(), responder.memory(), slots, loop, calls::remove);
            GatewayCall call = new GatewayCall(context, grpc, Forwarding.metadata(request), output);
            calls.add(call);
            return call;
        } catch (StatusException e) {
            fail(responder, target.version(), e.getStatus());
            return null;
        }
    }

    private static @Nullable Route route(HttpRequest request, Target target) {
        return serves(request, target) ? Routes.find(request.path(), target.version()) : null;
    }

    private static boolean serves(HttpRequest request, Target target) {
        return target.enabled()
                && (target.version() == Version.V3_3 || !request.path().startsWith("/v3alpha/"));
    }

    private static void refuse(HttpRequest request, HttpResponder responder, Target target, boolean pathExists) {
        Version version = target.version();
        String text = pathExists ? "Method Not Allowed" : "Not Found";
        if (!serves(request, target)) {
            responder.respond(404, TEXT, "404 page not found\n".getBytes(StandardCharsets.UTF_8));
        } else if (version.atLeast(Version.V3_6)) {
            Status status = (pathExists ? Status.UNIMPLEMENTED : Status.NOT_FOUND).withDescription(text);
            fail(responder, version, status);
        } else {
            responder.respond(pathExists ? 405 : 404, TEXT, (text + "\n").getBytes(StandardCharsets.UTF_8));
        }
    }

    private static Status stopped() {
        return Status.UNAVAILABLE.withDescription(EtcdError.STOPPED.text());
    }

    private static Executor currentLoop() {
        Executor loop = Objects.requireNonNull(ThreadExecutorMap.currentExecutor(), "not on an event loop");
        return task -> {
            try {
                loop.execute(task);
            } catch (RejectedExecutionException e) {
                // The loop has ended, and its connections with it: they have cancelled their calls.
            }
        };
    }
}
