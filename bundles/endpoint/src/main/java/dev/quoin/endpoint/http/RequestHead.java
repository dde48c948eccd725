package dev.quoin.endpoint.http;

import dev.quoin.common.browser.WebPages;
import io.netty.handler.codec.http.HttpRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The head of a request, with what is worked out from it only once.
 *
 * @param headers the values of each header, in order, by the header's lower-case name
 * @param size the bytes of the target and the headers
 */
record RequestHead(HttpRequest message, Map<String, List<String>> headers, long size) implements WebPages.Headers {
    /** The heap overhead of one header or query parameter. */
    private static final int ENTRY_BYTES = 64;

    static RequestHead of(HttpRequest message) {
        Map<String, List<String>> headers = new HashMap<>();
        for (Map.Entry<String, String> header : message.headers()) {
            headers.computeIfAbsent(header.getKey().toLowerCase(Locale.ROOT), name -> new ArrayList<>(1))
                    .add(header.getValue());
        }
        return new RequestHead(message, headers, size(message));
    }

    /** The bytes of a request's target and headers. */
    static long size(HttpRequest message) {
        String target = message.uri();
        int parameters = 0;
        for (int at = target.indexOf('&');
                at >= 0 && parameters < RequestParser.PARAMETERS_MAX;
                at = target.indexOf('&', at + 1)) {
            parameters++;
        }
        long bytes = target.length() + (long) ENTRY_BYTES * parameters;
        for (var headers = message.headers().iteratorCharSequence(); headers.hasNext(); ) {
            Map.Entry<CharSequence, CharSequence> header = headers.next();
            bytes += header.getKey().length() + header.getValue().length() + ENTRY_BYTES;
        }
        return bytes;
    }

    @Override
    public @Nullable String get(String lowerCaseName) {
        List<String> values = headers.get(lowerCaseName);
        return values == null ? null : values.get(0);
    }
}
