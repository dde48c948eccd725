/** Passes gRPC calls from the proxy's clients to the cluster. */
@NullMarked
package dev.quoin.proxy.grpc.call;

import org.jspecify.annotations.NullMarked;
