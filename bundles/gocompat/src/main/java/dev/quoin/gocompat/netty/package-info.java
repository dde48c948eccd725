/** Netty connections: through an HTTP proxy, and cut as a set. */
@NullMarked
package dev.quoin.gocompat.netty;

import org.jspecify.annotations.NullMarked;
