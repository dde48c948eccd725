/** Writes the responses of busy streams, for a member and for the gRPC proxy. */
@NullMarked
package dev.quoin.calls.stream;

import org.jspecify.annotations.NullMarked;
