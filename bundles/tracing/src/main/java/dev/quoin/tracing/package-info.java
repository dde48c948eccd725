/** Distributed tracing: one OpenTelemetry span for each gRPC call, exported by OTLP. */
@NullMarked
package dev.quoin.tracing;

import org.jspecify.annotations.NullMarked;
