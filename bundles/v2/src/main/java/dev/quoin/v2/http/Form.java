package dev.quoin.v2.http;

import dev.quoin.api.endpoint.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request's path and parameters as bytes, because v2 keys and values need not be UTF-8. Each string here holds one
 * byte in each character. Of a repeated parameter the first value wins, and the body comes before the query.
 */
public final class Form {

    /** No v2 request has nearly as many; further ones are an error. */
    private static final int PARAMETERS_MAX = 1024;

    private final Map<String, String> values = new HashMap<>();
    private final String path;

    /** @throws HttpError with the text of Go's {@code ParseForm} */
    public Form(Exchange exchange) throws HttpError {
        HttpRequest request = exchange.request();
        String target = exchange.responder().requestTarget();
        if (hasFormBody(request)) {
            parse(new String(request.body(), StandardCharsets.ISO_8859_1));
        }
        if (target.startsWith("/")) {
            int query = target.indexOf('?');
            path = unescape(query < 0 ? target : target.substring(0, query), false);
            parse(query < 0 ? "" : target.substring(query + 1));
        } else {
            path = bytesOf(request.path());
            request.query().forEach((name, all) -> values.putIfAbsent(name, bytesOf(all.get(0))));
        }
    }

    /** The decoded path. */
    public String path() {
        return path;
    }

    /** A parameter, or null if it is absent. */
    public @Nullable String get(String name) {
        return values.get(name);
    }

    /** A parameter; empty if it is absent. */
    public String value(String name) {
        return values.getOrDefault(name, "");
    }

    private static String bytesOf(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    private static boolean hasFormBody(HttpRequest request) {
        String type = request.header("content-type");
        int parameters = type.indexOf(';');
        return (request.method().equals("PUT") || request.method().equals("POST"))
                && (parameters < 0 ? type : type.substring(0, parameters))
                        .strip()
                        .equalsIgnoreCase("application/x-www-form-urlencoded");
    }

    private void parse(String encoded) throws HttpError {
        if (encoded.indexOf(';') >= 0) {
            throw new HttpError(400, "invalid semicolon separator in query");
        }
        int from = 0;
        while (from < encoded.length()) {
            int ampersand = encoded.indexOf('&', from);
            String pair = encoded.substring(from, ampersand < 0 ? encoded.length() : ampersand);
            int equals = pair.indexOf('=');
            String name = unescape(equals < 0 ? pair : pair.substring(0, equals), true);
            values.putIfAbsent(name, equals < 0 ? "" : unescape(pair.substring(equals + 1), true));
            if (values.size() > PARAMETERS_MAX) {
                throw new HttpError(400, "more than " + PARAMETERS_MAX + " parameters");
            }
            from += pair.length() + 1;
        }
    }

    private static String unescape(String text, boolean plusIsSpace) throws HttpError {
        if (text.indexOf('%') < 0) {
            return plusIsSpace ? text.replace('+', ' ') : text;
        }
        // Decoded in place: the result is never ahead of the input.
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        int length = 0;
        int at = 0;
        while (at < bytes.length) {
            byte c = bytes[at];
            if (c != '%') {
                bytes[length++] = plusIsSpace && c == '+' ? (byte) ' ' : c;
                at++;
            } else if (at + 2 < bytes.length
                    && HexFormat.isHexDigit(bytes[at + 1])
                    && HexFormat.isHexDigit(bytes[at + 2])) {
                bytes[length++] =
                        (byte) (HexFormat.fromHexDigit(bytes[at + 1]) << 4 | HexFormat.fromHexDigit(bytes[at + 2]));
                at += 3;
            } else {
                String escape = text.substring(at, Math.min(text.length(), at + 3));
                throw new HttpError(400, "invalid URL escape \"" + escape + "\"");
            }
        }
        return new String(bytes, 0, length, StandardCharsets.ISO_8859_1);
    }
}
