package dev.quoin.client.shaded;

import dev.quoin.shaded.io.grpc.ConnectivityState;
import dev.quoin.shaded.io.grpc.ManagedChannel;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A shaded channel as a channel of the application's gRPC API. */
final class ChannelAdapter extends io.grpc.ManagedChannel {
    private final ManagedChannel shaded;
    private final io.grpc.Channel intercepted;

    ChannelAdapter(ManagedChannel shaded, List<io.grpc.ClientInterceptor> interceptors) {
        this.shaded = shaded;
        io.grpc.Channel direct = new io.grpc.Channel() {
            @Override
            public <Q, R> io.grpc.ClientCall<Q, R> newCall(
                    io.grpc.MethodDescriptor<Q, R> method, io.grpc.CallOptions options) {
                return new CallAdapter<>(shaded, method, options);
            }

            @Override
            public String authority() {
                return shaded.authority();
            }
        };
        intercepted = io.grpc.ClientInterceptors.intercept(direct, interceptors);
    }

    @Override
    public <Q, R> io.grpc.ClientCall<Q, R> newCall(io.grpc.MethodDescriptor<Q, R> method, io.grpc.CallOptions options) {
        return intercepted.newCall(method, options);
    }

    @Override
    public String authority() {
        return shaded.authority();
    }

    @Override
    public io.grpc.ConnectivityState getState(boolean requestConnection) {
        return io.grpc.ConnectivityState.valueOf(
                shaded.getState(requestConnection).name());
    }

    @Override
    public void notifyWhenStateChanged(io.grpc.ConnectivityState source, Runnable callback) {
        shaded.notifyWhenStateChanged(ConnectivityState.valueOf(source.name()), callback);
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
    public io.grpc.ManagedChannel shutdown() {
        shaded.shutdown();
        return this;
    }

    @Override
    public io.grpc.ManagedChannel shutdownNow() {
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
