/**
 * A member with a small heap, and more data than fits into it.
 *
 * <p>A sample of the gRPC methods, HTTP routes and proxies gets large, unfinished and unread requests, which together
 * exceed the heap. {@code -Ddoors} chooses others.
 */
@NullMarked
package dev.quoin.compat.memory;

import org.jspecify.annotations.NullMarked;
