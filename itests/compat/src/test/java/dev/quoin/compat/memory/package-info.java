/**
 * A member with a small heap, and more data than fits into it.
 *
 * <p>Every gRPC method, HTTP route and proxy gets large, unfinished and unread requests, which together exceed
 * the heap.
 */
@NullMarked
package dev.quoin.compat.memory;

import org.jspecify.annotations.NullMarked;
