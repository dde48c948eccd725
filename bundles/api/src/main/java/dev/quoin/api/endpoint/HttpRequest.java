package dev.quoin.api.endpoint;

import java.util.List;
import java.util.Map;

/**
 * An HTTP request with its body, whose size the endpoint limits.
 *
 * @param method the HTTP method, in upper case
 * @param path decoded path without the query
 * @param query decoded query parameters, each with its values in order
 * @param headers the values of each header, in order, by the header's lower-case name
 * @param body the body
 * @param listener the listener that received the request: {@code client}, {@code metrics} or {@code peer}
 * @param remoteAddress {@code host:port} of the caller
 * @param commonName common name of the client's verified certificate; empty if there is none, or if a proxy has
 *     forwarded the request, since the certificate is then the proxy's. On the listener {@code peer}, a certificate
 *     without a common name is named by its serial number
 */
@SuppressWarnings("ArrayRecordComponent") // the body is handed through, never compared
public record HttpRequest(
        String method,
        String path,
        Map<String, List<String>> query,
        Map<String, List<String>> headers,
        byte[] body,
        String listener,
        String remoteAddress,
        String commonName) {

    /** Returns the first value of a header, by its lower-case name, or the empty string. */
    public String header(String name) {
        List<String> values = headers.getOrDefault(name, List.of());
        return values.isEmpty() ? "" : values.get(0);
    }

    /** Returns the first value of a query parameter, or the empty string. */
    public String parameter(String name) {
        List<String> values = query.getOrDefault(name, List.of());
        return values.isEmpty() ? "" : values.get(0);
    }
}
