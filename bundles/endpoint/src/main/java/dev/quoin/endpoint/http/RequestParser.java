package dev.quoin.endpoint.http;

import dev.quoin.api.endpoint.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts Netty's requests to those of the API. */
final class RequestParser {
    /** Further parameters are ignored, as a defence against hash collision floods. */
    static final int PARAMETERS_MAX = 1024;

    private static final byte[] NO_BODY = {};

    private RequestParser() {}

    /** The same request with its body. */
    static HttpRequest withBody(HttpRequest head, byte[] body) {
        return new HttpRequest(
                head.method(),
                head.path(),
                head.query(),
                head.headers(),
                body,
                head.listener(),
                head.remoteAddress(),
                head.commonName());
    }

    /** A request with an empty body. Throws {@link IllegalArgumentException} if its target is malformed. */
    static HttpRequest head(RequestHead head, String listener, String remoteAddress, String commonName) {
        QueryStringDecoder address =
                new QueryStringDecoder(relative(head.message().uri()));
        return new HttpRequest(
                head.message().method().name(),
                address.path(),
                parameters(address.rawQuery()),
                head.headers(),
                NO_BODY,
                listener,
                remoteAddress,
                isForwarded(head.headers()) ? "" : commonName);
    }

    /** On a request that a proxy has forwarded, the certificate is the proxy's, and does not identify the client. */
    private static boolean isForwarded(Map<String, List<String>> headers) {
        return headers.containsKey("x-forwarded-for") || headers.containsKey("forwarded");
    }

    /** As in Go, a pair with a malformed escape is left out. */
    private static Map<String, List<String>> parameters(String query) {
        Map<String, List<String>> parameters = new LinkedHashMap<>();
        if (query.isEmpty()) {
            return parameters;
        }
        String[] pairs = query.split("&", PARAMETERS_MAX + 1);
        for (int i = 0; i < Math.min(pairs.length, PARAMETERS_MAX); i++) {
            int equals = pairs[i].indexOf('=');
            String name = decoded(equals < 0 ? pairs[i] : pairs[i].substring(0, equals));
            String value = decoded(equals < 0 ? "" : pairs[i].substring(equals + 1));
            if (!pairs[i].isEmpty() && name != null && value != null) {
                parameters.computeIfAbsent(name, key -> new ArrayList<>(1)).add(value);
            }
        }
        return parameters;
    }

    private static @Nullable String decoded(String text) {
        try {
            return QueryStringDecoder.decodeComponent(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Returns path and query, also of an absolute URL, which clients send to a proxy. */
    static String relative(String uri) {
        if (uri.startsWith("/")) {
            return uri;
        }
        URI absolute = URI.create(uri);
        String path = absolute.getRawPath() == null || absolute.getRawPath().isEmpty() ? "/" : absolute.getRawPath();
        return absolute.getRawQuery() == null ? path : path + '?' + absolute.getRawQuery();
    }
}
