package dev.quoin.client.shaded;

import dev.quoin.shaded.io.grpc.ChannelCredentials;
import dev.quoin.shaded.io.grpc.ManagedChannelBuilder;
import dev.quoin.shaded.io.grpc.TlsChannelCredentials;
import dev.quoin.shaded.io.grpc.netty.NettyChannelBuilder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** A shaded channel builder as a builder of the application's gRPC API. It refuses the settings that it cannot pass on. */
final class ChannelBuilderAdapter extends io.grpc.ManagedChannelBuilder<ChannelBuilderAdapter> {
    private final List<io.grpc.ClientInterceptor> interceptors = new ArrayList<>();
    private ManagedChannelBuilder<?> shaded;

    private ChannelBuilderAdapter(ManagedChannelBuilder<?> shaded) {
        this.shaded = shaded;
    }

    static ChannelBuilderAdapter of(String host, int port) {
        return new ChannelBuilderAdapter(NettyChannelBuilder.forAddress(host, port));
    }

    static ChannelBuilderAdapter of(String target) {
        return new ChannelBuilderAdapter(NettyChannelBuilder.forTarget(target));
    }

    static ChannelBuilderAdapter of(String target, io.grpc.ChannelCredentials credentials) {
        if (credentials instanceof io.grpc.InsecureChannelCredentials) {
            return of(target).usePlaintext();
        }
        var copied = EnumSet.of(
                io.grpc.TlsChannelCredentials.Feature.MTLS, io.grpc.TlsChannelCredentials.Feature.CUSTOM_MANAGERS);
        if (credentials instanceof io.grpc.TlsChannelCredentials tls
                && tls.incomprehensible(copied).isEmpty()) {
            return new ChannelBuilderAdapter(NettyChannelBuilder.forTarget(target, toShaded(tls)));
        }
        throw unsupported("these " + credentials.getClass().getSimpleName());
    }

    private static ChannelCredentials toShaded(io.grpc.TlsChannelCredentials tls) {
        TlsChannelCredentials.Builder copy = TlsChannelCredentials.newBuilder();
        try {
            if (tls.getKeyManagers() != null) {
                copy = copy.keyManager(tls.getKeyManagers().toArray(KeyManager[]::new));
            } else if (tls.getPrivateKey() != null) {
                copy = copy.keyManager(
                        new ByteArrayInputStream(tls.getCertificateChain()),
                        new ByteArrayInputStream(tls.getPrivateKey()),
                        tls.getPrivateKeyPassword());
            }
            if (tls.getTrustManagers() != null) {
                copy = copy.trustManager(tls.getTrustManagers().toArray(TrustManager[]::new));
            } else if (tls.getRootCertificates() != null) {
                copy = copy.trustManager(new ByteArrayInputStream(tls.getRootCertificates()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return copy.build();
    }

    private static UnsupportedOperationException unsupported(String setting) {
        return new UnsupportedOperationException("the gRPC transport of Quoin's client does not support " + setting
                + "; add the dependency io.grpc:grpc-netty-shaded");
    }

    @Override
    public io.grpc.ManagedChannel build() {
        return new ChannelAdapter(shaded.build(), interceptors);
    }

    @Override
    public ChannelBuilderAdapter intercept(List<io.grpc.ClientInterceptor> more) {
        interceptors.addAll(more);
        return this;
    }

    @Override
    public ChannelBuilderAdapter intercept(io.grpc.ClientInterceptor... more) {
        return intercept(List.of(more));
    }

    @Override
    public ChannelBuilderAdapter directExecutor() {
        shaded = shaded.directExecutor();
        return this;
    }

    @Override
    public ChannelBuilderAdapter executor(Executor executor) {
        shaded = shaded.executor(executor);
        return this;
    }

    @Override
    public ChannelBuilderAdapter offloadExecutor(Executor executor) {
        shaded = shaded.offloadExecutor(executor);
        return this;
    }

    @Override
    public ChannelBuilderAdapter userAgent(String agent) {
        shaded = shaded.userAgent(agent);
        return this;
    }

    @Override
    public ChannelBuilderAdapter overrideAuthority(String authority) {
        shaded = shaded.overrideAuthority(authority);
        return this;
    }

    @Override
    public ChannelBuilderAdapter usePlaintext() {
        shaded = shaded.usePlaintext();
        return this;
    }

    @Override
    public ChannelBuilderAdapter useTransportSecurity() {
        shaded = shaded.useTransportSecurity();
        return this;
    }

    @Override
    public ChannelBuilderAdapter defaultLoadBalancingPolicy(String policy) {
        shaded = shaded.defaultLoadBalancingPolicy(policy);
        return this;
    }

    @Override
    public ChannelBuilderAdapter idleTimeout(long time, TimeUnit unit) {
        shaded = shaded.idleTimeout(time, unit);
        return this;
    }

    @Override
    public ChannelBuilderAdapter maxInboundMessageSize(int bytes) {
        shaded = shaded.maxInboundMessageSize(bytes);
        return this;
    }

    @Override
    public ChannelBuilderAdapter maxInboundMetadataSize(int bytes) {
        shaded = shaded.maxInboundMetadataSize(bytes);
        return this;
    }

    @Override
    public ChannelBuilderAdapter keepAliveTime(long time, TimeUnit unit) {
        shaded = shaded.keepAliveTime(time, unit);
        return this;
    }

    @Override
    public ChannelBuilderAdapter keepAliveTimeout(long time, TimeUnit unit) {
        shaded = shaded.keepAliveTimeout(time, unit);
        return this;
    }

    @Override
    public ChannelBuilderAdapter keepAliveWithoutCalls(boolean enable) {
        shaded = shaded.keepAliveWithoutCalls(enable);
        return this;
    }

    @Override
    public ChannelBuilderAdapter maxRetryAttempts(int count) {
        shaded = shaded.maxRetryAttempts(count);
        return this;
    }

    @Override
    public ChannelBuilderAdapter maxHedgedAttempts(int count) {
        shaded = shaded.maxHedgedAttempts(count);
        return this;
    }

    @Override
    public ChannelBuilderAdapter retryBufferSize(long bytes) {
        shaded = shaded.retryBufferSize(bytes);
        return this;
    }

    @Override
    public ChannelBuilderAdapter perRpcBufferLimit(long bytes) {
        shaded = shaded.perRpcBufferLimit(bytes);
        return this;
    }

    @Override
    public ChannelBuilderAdapter disableRetry() {
        shaded = shaded.disableRetry();
        return this;
    }

    @Override
    public ChannelBuilderAdapter enableRetry() {
        shaded = shaded.enableRetry();
        return this;
    }

    @Override
    public ChannelBuilderAdapter maxTraceEvents(int count) {
        shaded = shaded.maxTraceEvents(count);
        return this;
    }

    @Override
    public ChannelBuilderAdapter defaultServiceConfig(@Nullable Map<String, ?> config) {
        shaded = shaded.defaultServiceConfig(config);
        return this;
    }

    @Override
    public ChannelBuilderAdapter disableServiceConfigLookUp() {
        shaded = shaded.disableServiceConfigLookUp();
        return this;
    }

    @Deprecated
    @Override
    public ChannelBuilderAdapter nameResolverFactory(io.grpc.NameResolver.Factory factory) {
        throw unsupported("nameResolverFactory");
    }

    @Override
    public ChannelBuilderAdapter decompressorRegistry(io.grpc.DecompressorRegistry registry) {
        throw unsupported("decompressorRegistry");
    }

    @Override
    public ChannelBuilderAdapter compressorRegistry(io.grpc.CompressorRegistry registry) {
        throw unsupported("compressorRegistry");
    }

    @Override
    public ChannelBuilderAdapter proxyDetector(io.grpc.ProxyDetector detector) {
        throw unsupported("proxyDetector");
    }
}
