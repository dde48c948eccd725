package dev.quoin.peer.http;

import io.netty.handler.codec.http.HttpHeaders;
import java.nio.charset.StandardCharsets;

/**
 * A complete HTTP response.
 *
 * @param reusable whether the connection can be used for another request
 */
@SuppressWarnings("ArrayRecordComponent") // the body is passed through, never compared
public record Response(int status, HttpHeaders headers, byte[] body, boolean reusable) {

    /** The body as a line of text. */
    public String text() {
        return new String(body, StandardCharsets.UTF_8).stripTrailing();
    }
}
