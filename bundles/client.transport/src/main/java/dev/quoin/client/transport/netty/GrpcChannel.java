package dev.quoin.client.transport.netty;

import dev.quoin.client.transport.bridge.BridgeCall;
import dev.quoin.client.transport.bridge.BridgeChannel;
import dev.quoin.client.transport.bridge.CallSettings;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.util.concurrent.TimeUnit;

/** A channel of gRPC behind the bridge. */
final class GrpcChannel implements BridgeChannel {
    private final ManagedChannel channel;

    GrpcChannel(ManagedChannel channel) {
        this.channel = channel;
    }

    @Override
    public <Q, R> BridgeCall<Q, R> newCall(Method<Q, R> method, CallSettings settings) {
        return new GrpcCall<>(channel, Conversions.toGrpc(method), settings);
    }

    @Override
    public String authority() {
        return channel.authority();
    }

    @Override
    public String getState(boolean requestConnection) {
        return channel.getState(requestConnection).name();
    }

    @Override
    public void notifyWhenStateChanged(String source, Runnable callback) {
        channel.notifyWhenStateChanged(ConnectivityState.valueOf(source), callback);
    }

    @Override
    public void resetConnectBackoff() {
        channel.resetConnectBackoff();
    }

    @Override
    public void enterIdle() {
        channel.enterIdle();
    }

    @Override
    public void shutdown() {
        channel.shutdown();
    }

    @Override
    public void shutdownNow() {
        channel.shutdownNow();
    }

    @Override
    public boolean isShutdown() {
        return channel.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return channel.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return channel.awaitTermination(timeout, unit);
    }
}
