/** Takes Netty's connections through an HTTP proxy, as Go does. */
@NullMarked
package dev.quoin.gocompat.netty;

import org.jspecify.annotations.NullMarked;
