/** The HTTP handlers over HTTP/1.1, HTTP/2 and WebSocket, within limits on what a client can make the server hold. */
@NullMarked
package dev.quoin.endpoint.http;

import org.jspecify.annotations.NullMarked;
