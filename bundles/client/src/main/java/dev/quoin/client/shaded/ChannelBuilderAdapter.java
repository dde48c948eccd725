package dev.quoin.client.shaded;

import dev.quoin.client.transport.bridge.Bridge;
import dev.quoin.client.transport.bridge.BridgeBuilder;
import dev.quoin.client.transport.bridge.TlsSettings;
import io.grpc.ChannelCredentials;
import io.grpc.ClientInterceptor;
import io.grpc.CompressorRegistry;
import io.grpc.DecompressorRegistry;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolver;
import io.grpc.ProxyDetector;
import io.grpc.TlsChannelCredentials;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A shaded channel builder as a builder of the application's gRPC API. It refuses the settings that it cannot pass on. */
final class ChannelBuilderAdapter extends ManagedChannelBuilder<ChannelBuilderAdapter> {
    private final List<ClientInterceptor> interceptors = new ArrayList<>();
    private final BridgeBuilder shaded;

    ChannelBuilderAdapter(BridgeBuilder shaded) {
        this.shaded = shaded;
    }

    static ChannelBuilderAdapter of(Bridge bridge, String target, ChannelCredentials credentials) {
        if (credentials instanceof InsecureChannelCredentials) {
            return new ChannelBuilderAdapter(bridge.forTarget(target)).usePlaintext();
        }
        var copied = EnumSet.of(TlsChannelCredentials.Feature.MTLS, TlsChannelCredentials.Feature.CUSTOM_MANAGERS);
        if (credentials instanceof TlsChannelCredentials tls
                && tls.incomprehensible(copied).isEmpty()) {
            return new ChannelBuilderAdapter(bridge.forTarget(target, settings(tls)));
        }
        throw unsupported("these " + credentials.getClass().getSimpleName());
    }

    private static TlsSettings settings(TlsChannelCredentials tls) {
        return new TlsSettings(
                tls.getKeyManagers(),
                stream(tls.getCertificateChain()),
                stream(tls.getPrivateKey()),
                tls.getPrivateKeyPassword(),
                tls.getTrustManagers(),
                stream(tls.getRootCertificates()));
    }

    private static @Nullable InputStream stream(byte @Nullable [] pem) {
        return pem == null ? null : new ByteArrayInputStream(pem);
    }

    private static UnsupportedOperationException unsupported(String setting) {
        return new UnsupportedOperationException("the gRPC transport of Quoin's client does not support " + setting
                + "; add the dependency io.grpc:grpc-netty-shaded");
    }

    @Override
    public ManagedChannel build() {
        return new ChannelAdapter(shaded.build(), interceptors);
    }

    @Override
    public ChannelBuilderAdapter intercept(List<ClientInterceptor> more) {
        interceptors.addAll(more);
        return this;
    }

    @Override
    public ChannelBuilderAdapter intercept(ClientInterceptor... more) {
        return intercept(List.of(more));
    }

    @Override
    public ChannelBuilderAdapter directExecutor() {
        shaded.directExecutor();
        return this;
    }

    @Override
    public ChannelBuilderAdapter executor(Executor executor) {
        shaded.executor(executor);
        return this;
    }

    @Override
    public ChannelBuilderAdapter offloadExecutor(Executor executor) {
        shaded.offloadExecutor(executor);
        return this;
    }

    @Override
    public ChannelBuilderAdapter userAgent(String agent) {
        shaded.userAgent(agent);
        return this;
    }

    @Override
    public ChannelBuilderAdapter overrideAuthority(String authority) {
        shaded.overrideAuthority(authority);
        return this;
    }

    @Override
    public ChannelBuilderAdapter usePlaintext() {
        shaded.usePlaintext();
        return this;
    }

    @Override
    public ChannelBuilderAdapter useTransportSecurity() {
        shaded.useTransportSecurity();
        return this;
    }

    @Override
    public ChannelBuilderAdapter defaultLoadBalancingPolicy(String policy) {
        shaded.defaultLoadBalancingPolicy(policy);
        return this;
    }

    @Override
    public ChannelBuilderAdapter idleTimeout(long time, TimeUnit unit) {
        shaded.idleTimeout(time, unit);
        return this;
    }

    @Override
    public ChannelBuilderAdapter maxInboundMessageSize(int bytes) {
        shaded.maxInboundMessageSize(bytes);
        return this;
    }

    @Override
    public ChannelBuilderAdapter maxInboundMetadataSize(int bytes) {
        shaded.maxInboundMetadataSize(bytes);
        return this;
    }

    @Override
    public ChannelBuilderAdapter keepAliveTime(long time, TimeUnit unit) {
        shaded.keepAliveTime(time, unit);
        return this;
    }

    @Override
    public ChannelBuilderAdapter keepAliveTimeout(long time, TimeUnit unit) {
        shaded.keepAliveTimeout(time, unit);
        return this;
    }

    @Override
    public ChannelBuilderAdapter keepAliveWithoutCalls(boolean enable) {
        shaded.keepAliveWithoutCalls(enable);
        return this;
    }

    @Override
    public ChannelBuilderAdapter maxRetryAttempts(int count) {
        shaded.maxRetryAttempts(count);
        return this;
    }

    @Override
    public ChannelBuilderAdapter maxHedgedAttempts(int count) {
        shaded.maxHedgedAttempts(count);
        return this;
    }

    @Override
    public ChannelBuilderAdapter retryBufferSize(long bytes) {
        shaded.retryBufferSize(bytes);
        return this;
    }

    @Override
    public ChannelBuilderAdapter perRpcBufferLimit(long bytes) {
        shaded.perRpcBufferLimit(bytes);
        return this;
    }

    @Override
    public ChannelBuilderAdapter disableRetry() {
        shaded.disableRetry();
        return this;
    }

    @Override
    public ChannelBuilderAdapter enableRetry() {
        shaded.enableRetry();
        return this;
    }

    @Override
    public ChannelBuilderAdapter maxTraceEvents(int count) {
        shaded.maxTraceEvents(count);
        return this;
    }

    @Override
    public ChannelBuilderAdapter defaultServiceConfig(@Nullable Map<String, ?> config) {
        shaded.defaultServiceConfig(config);
        return this;
    }

    @Override
    public ChannelBuilderAdapter disableServiceConfigLookUp() {
        shaded.disableServiceConfigLookUp();
        return this;
    }

    @Deprecated
    @Override
    public ChannelBuilderAdapter nameResolverFactory(NameResolver.Factory factory) {
        throw unsupported("nameResolverFactory");
    }

    @Override
    public ChannelBuilderAdapter decompressorRegistry(DecompressorRegistry registry) {
        throw unsupported("decompressorRegistry");
    }

    @Override
    public ChannelBuilderAdapter compressorRegistry(CompressorRegistry registry) {
        throw unsupported("compressorRegistry");
    }

    @Override
    public ChannelBuilderAdapter proxyDetector(ProxyDetector detector) {
        throw unsupported("proxyDetector");
    }
}
