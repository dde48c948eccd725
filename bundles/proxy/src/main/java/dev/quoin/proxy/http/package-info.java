/** A streaming HTTP/1.1 client with a connection pool, for forwarding requests. */
@NullMarked
package dev.quoin.proxy.http;

import org.jspecify.annotations.NullMarked;
