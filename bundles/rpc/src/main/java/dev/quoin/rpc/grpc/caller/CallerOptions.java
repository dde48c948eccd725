package dev.quoin.rpc.grpc.caller;

import io.grpc.CallOptions;

/**
 * How a bundle that calls the member on behalf of a client passes on that client's identity. The auth token goes into the
 * header {@code token} or {@code authorization}, as on the network.
 */
public final class CallerOptions {

    /**
     * The common name of the client's verified certificate. It is a call option because options never cross a network: no
     * header that a client sends, or that a gateway forwards, can set it. Only the in-process channel reads it.
     */
    public static final CallOptions.Key<String> COMMON_NAME =
            CallOptions.Key.createWithDefault("quoin.common-name", "");

    private CallerOptions() {}
}
