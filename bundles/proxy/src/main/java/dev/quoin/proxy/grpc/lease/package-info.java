/** Coalesces lease keep-alives. */
@NullMarked
package dev.quoin.proxy.grpc.lease;

import org.jspecify.annotations.NullMarked;
