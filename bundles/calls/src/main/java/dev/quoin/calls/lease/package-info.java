/** Serves the streams of {@code LeaseKeepAlive}, for a member and for the gRPC proxy. */
@NullMarked
package dev.quoin.calls.lease;

import org.jspecify.annotations.NullMarked;
