package dev.quoin.client.transport.netty;

import dev.quoin.client.transport.bridge.BridgeBuilder;
import dev.quoin.client.transport.bridge.BridgeChannel;
import io.grpc.ManagedChannelBuilder;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A channel builder of gRPC behind the bridge. */
final class GrpcBuilder implements BridgeBuilder {
    private ManagedChannelBuilder<?> builder;

    GrpcBuilder(ManagedChannelBuilder<?> builder) {
        this.builder = builder;
    }

    @Override
    public BridgeChannel build() {
        return new GrpcChannel(builder.build());
    }

    @Override
    public void directExecutor() {
        builder = builder.directExecutor();
    }

    @Override
    public void executor(Executor executor) {
        builder = builder.executor(executor);
    }

    @Override
    public void offloadExecutor(Executor executor) {
        builder = builder.offloadExecutor(executor);
    }

    @Override
    public void userAgent(String agent) {
        builder = builder.userAgent(agent);
    }

    @Override
    public void overrideAuthority(String authority) {
        builder = builder.overrideAuthority(authority);
    }

    @Override
    public void usePlaintext() {
        builder = builder.usePlaintext();
    }

    @Override
    public void useTransportSecurity() {
        builder = builder.useTransportSecurity();
    }

    @Override
    public void defaultLoadBalancingPolicy(String policy) {
        builder = builder.defaultLoadBalancingPolicy(policy);
    }

    @Override
    public void idleTimeout(long time, TimeUnit unit) {
        builder = builder.idleTimeout(time, unit);
    }

    @Override
    public void maxInboundMessageSize(int bytes) {
        builder = builder.maxInboundMessageSize(bytes);
    }

    @Override
    public void maxInboundMetadataSize(int bytes) {
        builder = builder.maxInboundMetadataSize(bytes);
    }

    @Override
    public void keepAliveTime(long time, TimeUnit unit) {
        builder = builder.keepAliveTime(time, unit);
    }

    @Override
    public void keepAliveTimeout(long time, TimeUnit unit) {
        builder = builder.keepAliveTimeout(time, unit);
    }

    @Override
    public void keepAliveWithoutCalls(boolean enable) {
        builder = builder.keepAliveWithoutCalls(enable);
    }

    @Override
    public void maxRetryAttempts(int count) {
        builder = builder.maxRetryAttempts(count);
    }

    @Override
    public void maxHedgedAttempts(int count) {
        builder = builder.maxHedgedAttempts(count);
    }

    @Override
    public void retryBufferSize(long bytes) {
        builder = builder.retryBufferSize(bytes);
    }

    @Override
    public void perRpcBufferLimit(long bytes) {
        builder = builder.perRpcBufferLimit(bytes);
    }

    @Override
    public void disableRetry() {
        builder = builder.disableRetry();
    }

    @Override
    public void enableRetry() {
        builder = builder.enableRetry();
    }

    @Override
    public void maxTraceEvents(int count) {
        builder = builder.maxTraceEvents(count);
    }

    @Override
    public void defaultServiceConfig(@Nullable Map<String, ?> config) {
        builder = builder.defaultServiceConfig(config);
    }

    @Override
    public void disableServiceConfigLookUp() {
        builder = builder.disableServiceConfigLookUp();
    }
}
