package dev.quoin.client.transport.bridge;

import java.util.concurrent.TimeUnit;

/** gRPC's {@code ManagedChannel}. A state is the name of a {@code ConnectivityState}. */
public interface BridgeChannel {
    <Q, R> BridgeCall<Q, R> newCall(Method<Q, R> method, CallSettings settings);

    String authority();

    String getState(boolean requestConnection);

    void notifyWhenStateChanged(String source, Runnable callback);

    void resetConnectBackoff();

    void enterIdle();

    void shutdown();

    void shutdownNow();

    boolean isShutdown();

    boolean isTerminated();

    boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException;

    /** gRPC's {@code MethodDescriptor}. The type is the name of a {@code MethodType}. */
    record Method<Q, R>(String fullName, String type, BridgeMarshaller<Q> requests, BridgeMarshaller<R> responses) {}
}
