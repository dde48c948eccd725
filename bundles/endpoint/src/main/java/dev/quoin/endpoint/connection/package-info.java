/** What all connections share: TLS admission, protocol detection, limits, flow control and stall timers. */
@NullMarked
package dev.quoin.endpoint.connection;

import org.jspecify.annotations.NullMarked;
