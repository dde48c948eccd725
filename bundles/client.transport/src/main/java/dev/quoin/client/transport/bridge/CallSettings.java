package dev.quoin.client.transport.bridge;

import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** gRPC's {@code CallOptions}. A call without a deadline has {@link Long#MAX_VALUE} as its {@code timeoutNanos}. */
public record CallSettings(
        @Nullable Executor executor,
        @Nullable String authority,
        @Nullable String compressor,
        long timeoutNanos,
        boolean waitForReady,
        @Nullable Integer maxInboundBytes,
        @Nullable Integer maxOutboundBytes,
        @Nullable Integer onReadyThreshold,
        @Nullable BridgeCredentials credentials,
        List<BridgeTracer.Factory> tracers) {}
