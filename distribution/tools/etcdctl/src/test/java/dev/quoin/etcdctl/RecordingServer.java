package dev.quoin.etcdctl;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Empty;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.ProtoUtils;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Notes each v3 and v2 request, and refuses it. */
final class RecordingServer implements AutoCloseable {
    private static final String LOGIN_FAILED = "etcdserver: authentication failed, invalid user ID or password";

    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final Server grpc;
    private final HttpServer http;

    RecordingServer() throws IOException {
        InetSocketAddress any = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        grpc = NettyServerBuilder.forAddress(any)
                .fallbackHandlerRegistry(new HandlerRegistry() {
                    @Override
                    public ServerMethodDefinition<?, ?> lookupMethod(String name, @Nullable String authority) {
                        MethodDescriptor.Marshaller<Empty> unknownFields =
                                ProtoUtils.marshaller(Empty.getDefaultInstance());
                        return ServerMethodDefinition.create(
                                MethodDescriptor.newBuilder(unknownFields, unknownFields)
                                        .setFullMethodName(name)
                                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                                        .build(),
                                (call, headers) -> refuse(call, name));
                    }
                })
                .build()
                .start();
        http = HttpServer.create(any, 0);
        http.createContext("/", this::refuse);
        http.start();
    }

    private ServerCall.Listener<Empty> refuse(ServerCall<Empty, Empty> call, String method) {
        call.request(1);
        return new ServerCall.Listener<>() {
            @Override
            public void onMessage(Empty request) {
                // From 3.5 on, etcdctl needs a quorum to list the members. Ours does not.
                String fields = method.endsWith("MemberList") ? "" : request.toString();
                requests.add(method + " " + fields.replaceAll("\\s+", " "));
                call.close(
                        method.endsWith("Authenticate")
                                ? Status.INVALID_ARGUMENT.withDescription(LOGIN_FAILED)
                                : Status.PERMISSION_DENIED.withDescription("etcdserver: permission denied"),
                        new Metadata());
            }
        };
    }

    private void refuse(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        String query = Objects.requireNonNullElse(exchange.getRequestURI().getRawQuery(), "");
        // Without the parameters that say what the server assumes anyway. JSON is compared by the transcripts.
        List<String> parameters = Stream.of((query + "&" + (body.startsWith("{") ? "" : body)).split("&", -1))
                .filter(parameter -> !parameter.matches("|(?!prevExist|value)\\w+=(false|0)"))
                .map(parameter -> URLDecoder.decode(parameter, UTF_8))
                .sorted()
                .toList();
        requests.add(
                exchange.getRequestMethod() + " " + exchange.getRequestURI().getPath() + " " + parameters + " "
                        + exchange.getRequestHeaders().getFirst("Authorization"));
        byte[] answer = "{\"errorCode\":110,\"message\":\"refused\"}".getBytes(UTF_8);
        exchange.sendResponseHeaders(401, answer.length);
        exchange.getResponseBody().write(answer);
        exchange.close();
    }

    String v3Url() {
        return "http://127.0.0.1:" + grpc.getPort();
    }

    String v2Url() {
        return "http://127.0.0.1:" + http.getAddress().getPort();
    }

    /** The first request since the last call, or empty. */
    String takeFirst() {
        String first = requests.isEmpty() ? "" : requests.get(0);
        requests.clear();
        return first;
    }

    @Override
    public void close() {
        grpc.shutdownNow();
        http.stop(0);
    }
}
