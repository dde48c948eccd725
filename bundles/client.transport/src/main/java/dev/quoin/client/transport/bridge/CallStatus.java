package dev.quoin.client.transport.bridge;

import org.jspecify.annotations.Nullable;

/** gRPC's {@code Status}. A cause that is one of gRPC's own exceptions travels as {@code causeStatus} instead of {@code cause}. */
public record CallStatus(
        int code,
        @Nullable String description,
        @Nullable Throwable cause,
        @Nullable CallStatus causeStatus) {}
