/**
 * Adapts the shaded transport to the application's gRPC API, of which it uses nothing internal but the provider class.
 * In this package the imported gRPC types are the shaded ones, and the application's are written in full.
 * Only {@code FallbackChannelProvider} works without the shaded transport.
 */
@NullMarked
package dev.quoin.client.shaded;

import org.jspecify.annotations.NullMarked;
