package dev.quoin.api.peer;

import java.util.Map;

/**
 * The response to a {@link PeerRequest}.
 *
 * @param status HTTP status
 * @param headers the first value of each header, by lower-case name
 * @param body the response body, which is at most 64 MiB long
 */
@SuppressWarnings("ArrayRecordComponent") // the body is handed through, never compared
public record PeerResponse(int status, Map<String, String> headers, byte[] body) {}
