package dev.quoin.client.shaded;

import dev.quoin.client.transport.bridge.BridgeChannel;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A shaded channel as a channel of the application's gRPC API. */
final class ChannelAdapter extends ManagedChannel {
    private final BridgeChannel shaded;
    private final Channel intercepted;

    ChannelAdapter(BridgeChannel shaded, List<ClientInterceptor> interceptors) {
        this.shaded = shaded;
        Channel direct = new Channel() {
            @Override
            public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
                return new CallAdapter<>(shaded, method, options);
            }

            @Override
            public String authority() {
                return shaded.authority();
            }
        };
        intercepted = ClientInterceptors.intercept(direct, interceptors);
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return intercepted.newCall(method, options);
    }

    @Override
    public String authority() {
        return shaded.authority();
    }

    @Override
    public ConnectivityState getState(boolean requestConnection) {
        return ConnectivityState.valueOf(shaded.getState(requestConnection));
    }

    @Override
    public void notifyWhenStateChanged(ConnectivityState source, Runnable callback) {
        shaded.notifyWhenStateChanged(source.name(), callback);
    }

    @Override
    public void resetConnectBackoff() {
        shaded.resetConnectBackoff();
    }

    @Override
    public void enterIdle() {
        shaded.enterIdle();
    }

    @Override
    public ManagedChannel shutdown() {
        shaded.shutdown();
        return this;
    }

    @Override
    public ManagedChannel shutdownNow() {
        shaded.shutdownNow();
        return this;
    }

    @Override
    public boolean isShutdown() {
        return shaded.isShutdown();
    }

    @Override
    public boolean isTerminated() {
        return shaded.isTerminated();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return shaded.awaitTermination(timeout, unit);
    }
}
