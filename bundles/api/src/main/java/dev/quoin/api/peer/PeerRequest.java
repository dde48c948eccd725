package dev.quoin.api.peer;

import java.time.Duration;
import java.util.Map;

/**
 * An HTTP request to another member's peer port.
 *
 * @param peerUrl scheme, host and port, such as {@code http://10.0.0.1:2380}
 * @param method the HTTP method in upper case
 * @param path the path, including any query string
 * @param headers the headers to send in addition to the standard ones
 * @param body the request body, which may be empty
 * @param timeout the time limit for sending the request and receiving the response
 */
@SuppressWarnings("ArrayRecordComponent") // the body is handed through, never compared
public record PeerRequest(
        String peerUrl, String method, String path, Map<String, String> headers, byte[] body, Duration timeout) {

    /** Creates a GET request without additional headers. */
    public static PeerRequest get(String peerUrl, String path, Duration timeout) {
        return new PeerRequest(peerUrl, "GET", path, Map.of(), new byte[0], timeout);
    }
}
