package dev.quoin.endpoint.grpc;

import dev.quoin.calls.ServiceTable;
import dev.quoin.endpoint.connection.ConnectionLimit;
import dev.quoin.endpoint.connection.TlsAdmission;
import dev.quoin.endpoint.connection.TransferLimits;
import dev.quoin.endpoint.http.HttpPipeline;
import io.grpc.Server;
import io.grpc.ServerStreamTracer;
import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import java.net.SocketAddress;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Builds a gRPC server that runs calls on the event loops and leaves plain HTTP to the HTTP handlers. */
public final class GrpcListener {
    /** The limit on headers of Go's HTTP server, which serves etcd's TLS port. */
    private static final int HTTP_HEADER_BYTES_MAX = 1 << 20;

    /** The limit on headers of Go's gRPC server, which serves etcd's other ports. */
    private static final int GRPC_HEADER_BYTES_MAX = 16 << 20;

    private final EventLoopGroup loops;
    private final ServiceTable services;
    private final CallLimits limits;
    private final ServerStreamTracer.Factory tracer;
    private final ConnectionLimit connections;
    private final TransferLimits transfers;

    public GrpcListener(
            EventLoopGroup loops,
            ServiceTable services,
            CallLimits limits,
            ServerStreamTracer.Factory tracer,
            ConnectionLimit connections,
            TransferLimits transfers) {
        this.transfers = transfers;
        this.loops = loops;
        this.services = services;
        this.limits = limits;
        this.tracer = tracer;
        this.connections = connections;
    }

    /** Builds a server for an address, without starting it. */
    public Server server(
            SocketAddress address,
            ChannelFactory<ServerChannel> channels,
            Map<ChannelOption<Boolean>, Boolean> options,
            @Nullable TlsAdmission admission,
            @Nullable HttpPipeline http) {
        NettyServerBuilder builder = NettyServerBuilder.forAddress(address)
                .protocolNegotiator(
                        new OnePort(admission, http, connections, transfers, services, limits.messageBytesMax()))
                .channelFactory(channels)
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .directExecutor()
                .fallbackHandlerRegistry(services)
                .addStreamTracerFactory(tracer)
                .flowControlWindow(transfers.windowBytes())
                .maxInboundMessageSize(limits.messageBytesMax())
                .maxInboundMetadataSize(
                        admission != null && !admission.optional() && http != null
                                ? HTTP_HEADER_BYTES_MAX
                                : headerBytesMax())
                .maxConcurrentCallsPerConnection(Math.min(limits.callsMax(), transfers.streamsMax()))
                .permitKeepAliveWithoutCalls(false);
        // As in etcd, 0 leaves the library's default of five minutes.
        if (limits.pingMillisMin() > 0) {
            builder.permitKeepAliveTime(limits.pingMillisMin(), TimeUnit.MILLISECONDS);
        }
        if (limits.keepAliveMillis() > 0 && limits.keepAliveTimeoutMillis() > 0) {
            builder.keepAliveTime(limits.keepAliveMillis(), TimeUnit.MILLISECONDS)
                    .keepAliveTimeout(limits.keepAliveTimeoutMillis(), TimeUnit.MILLISECONDS);
        }
        options.forEach(builder::withOption);
        return builder.build();
    }

    /** Decoding takes several times the headers' size before the call can be charged, so the limit follows the budget. */
    private int headerBytesMax() {
        return (int) Math.max(HTTP_HEADER_BYTES_MAX, Math.min(transfers.budget().limit() / 32, GRPC_HEADER_BYTES_MAX));
    }
}
