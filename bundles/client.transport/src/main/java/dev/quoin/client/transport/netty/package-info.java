/** Channels on gRPC's Netty transport. The shaded jar has this package as {@code dev.quoin.shaded.transport}. */
@NullMarked
package dev.quoin.client.transport.netty;

import org.jspecify.annotations.NullMarked;
