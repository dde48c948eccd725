/** Netty connections through an HTTP proxy. */
@NullMarked
package dev.quoin.gocompat.tunnel;

import org.jspecify.annotations.NullMarked;
