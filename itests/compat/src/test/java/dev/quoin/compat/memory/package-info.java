/**
 * A member with a small heap, and more data than fits into it.
 *
 * <p>Every gRPC method, HTTP route and proxy gets large, unfinished and unread requests, with the memory of a container
 * of 512 MiB.
 */
@NullMarked
package dev.quoin.compat.memory;

import org.jspecify.annotations.NullMarked;
