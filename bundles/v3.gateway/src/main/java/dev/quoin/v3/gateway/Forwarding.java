package dev.quoin.v3.gateway;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.WebSocket;
import dev.quoin.rpc.grpc.caller.CallerOptions;
import io.grpc.CallOptions;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusException;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What of an HTTP request's headers and connection is passed on to the gRPC call. */
final class Forwarding {

    /** The WebSocket subprotocol that carries a token: {@code Bearer, <token>}. */
    static final String BEARER = "Bearer";

    /** The metadata that etcd reads, by the header {@code Grpc-Metadata-<name>} that each is taken from. */
    private static final Map<String, Metadata.Key<String>> METADATA = Stream.of(
                    "token", "authorization", "hasleader", "client-api-version", "traceparent")
            .collect(Collectors.toMap(name -> "grpc-metadata-" + name, Forwarding::key));

    private static final CallOptions OPTIONS = CallOptions.DEFAULT.withMaxInboundMessageSize(Integer.MAX_VALUE);
    private static final Metadata.Key<String> AUTHORIZATION = key("authorization");
    private static final Metadata.Key<String> TRACEPARENT = key("traceparent");
    private static final Pattern BEARER_PREFIX = Pattern.compile("^Bearer[ ,] *");
    private static final Pattern TOKEN_COOKIE = Pattern.compile("(?:^|; *)token=([^;]+)");
    private static final Pattern TIMEOUT = Pattern.compile("([0-9]{1,18})([HMSmun])");

    private Forwarding() {}

    static Metadata metadata(HttpRequest request) {
        Metadata metadata = new Metadata();
        for (Map.Entry<String, Metadata.Key<String>> header : METADATA.entrySet()) {
            put(metadata, header.getValue(), request.header(header.getKey()));
        }
        put(metadata, TRACEPARENT, request.header("traceparent"));
        put(metadata, AUTHORIZATION, token(request));
        return metadata;
    }

    static CallOptions options(HttpRequest request) throws StatusException {
        CallOptions options = OPTIONS;
        if (!request.commonName().isEmpty() && isSameOrigin(request)) {
            options = options.withOption(CallerOptions.COMMON_NAME, request.commonName());
        }
        String timeout = request.header("grpc-timeout");
        if (timeout.isEmpty()) {
            return options;
        }
        Matcher parts = TIMEOUT.matcher(timeout);
        if (!parts.matches()) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("invalid grpc-timeout: " + timeout)
                    .asException();
        }
        TimeUnit unit =
                switch (parts.group(2)) {
                    case "H" -> TimeUnit.HOURS;
                    case "M" -> TimeUnit.MINUTES;
                    case "S" -> TimeUnit.SECONDS;
                    case "m" -> TimeUnit.MILLISECONDS;
                    case "u" -> TimeUnit.MICROSECONDS;
                    default -> TimeUnit.NANOSECONDS;
                };
        long amount = Long.parseLong(parts.group(1));
        return amount == 0 ? options : options.withDeadlineAfter(amount, unit);
    }

    private static String token(HttpRequest request) {
        String given = request.header("authorization");
        if (given.isEmpty() && WebSocket.requested(request)) {
            // Browsers cannot set a header on a WebSocket.
            String protocol = request.header("sec-websocket-protocol");
            Matcher cookie = TOKEN_COOKIE.matcher(request.header("cookie"));
            if (protocol.startsWith(BEARER + ",")) {
                given = protocol;
            } else if (isSameOrigin(request) && cookie.find()) {
                given = cookie.group(1);
            }
        }
        return given.startsWith(BEARER) ? BEARER_PREFIX.matcher(given).replaceFirst("") : given;
    }

    /**
     * A browser adds client certificates and cookies to requests that any page makes. They identify the caller only if the
     * page came from this server, or if the client is no browser.
     */
    private static boolean isSameOrigin(HttpRequest request) {
        String origin = request.header("origin");
        return origin.isEmpty() || origin.endsWith("://" + request.header("host"));
    }

    private static void put(Metadata metadata, Metadata.Key<String> key, String value) {
        if (!value.isEmpty()) {
            metadata.put(key, value);
        }
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }
}
