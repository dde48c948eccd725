/**
 * Adapts the shaded transport, which it reaches through {@link dev.quoin.client.transport.bridge.Bridge}, to the application's
 * gRPC API. Of that API it uses nothing internal but the provider class.
 */
@NullMarked
package dev.quoin.client.shaded;

import org.jspecify.annotations.NullMarked;
