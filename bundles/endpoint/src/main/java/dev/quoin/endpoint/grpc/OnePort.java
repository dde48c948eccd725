package dev.quoin.endpoint.grpc;

import dev.quoin.calls.CallMemory;
import dev.quoin.calls.ReadinessGate;
import dev.quoin.calls.ServiceTable;
import dev.quoin.endpoint.connection.ConnectionLimit;
import dev.quoin.endpoint.connection.DeferredFlush;
import dev.quoin.endpoint.connection.FirstBytes;
import dev.quoin.endpoint.connection.Http2Events;
import dev.quoin.endpoint.connection.Http2Input;
import dev.quoin.endpoint.connection.Protocols;
import dev.quoin.endpoint.connection.TlsAdmission;
import dev.quoin.endpoint.connection.TransferLimits;
import dev.quoin.endpoint.http.HttpPipeline;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.InternalChannelz;
import io.grpc.SecurityLevel;
import io.grpc.internal.GrpcAttributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.util.AsciiString;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Installs {@link FirstBytes} as grpc-java's protocol negotiator. It uses grpc-java's internal classes, so check it
 * when upgrading that library.
 */
final class OnePort implements InternalProtocolNegotiator.ProtocolNegotiator {
    private final @Nullable TlsAdmission admission;
    private final @Nullable HttpPipeline http;
    private final ConnectionLimit connections;
    private final TransferLimits limits;
    private final ServiceTable services;
    private final int messageBytesMax;

    /** {@code http} is null on a listener that speaks gRPC alone. */
    OnePort(
            @Nullable TlsAdmission admission,
            @Nullable HttpPipeline http,
            ConnectionLimit connections,
            TransferLimits limits,
            ServiceTable services,
            int messageBytesMax) {
        this.messageBytesMax = messageBytesMax;
        this.services = services;
        this.limits = limits;
        this.admission = admission;
        this.http = http;
        this.connections = connections;
    }

    @Override
    public AsciiString scheme() {
        return AsciiString.of(admission == null ? "http" : "https");
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler connection) {
        return new FirstBytes(new Speakers(connection), admission, connections);
    }

    @Override
    public void close() {}

    private final class Speakers implements Protocols {
        private final GrpcHttp2ConnectionHandler connection;

        Speakers(GrpcHttp2ConnectionHandler connection) {
            this.connection = connection;
        }

        @Override
        public boolean http2() {
            return true;
        }

        @Override
        public boolean http1() {
            return http != null;
        }

        @Override
        public @Nullable ReadinessGate gate() {
            return services.gate();
        }

        @Override
        public void startHttp2(ChannelHandlerContext ctx, @Nullable SSLSession session) {
            ChargedStreams streams =
                    ChargedStreams.install(connection, ctx.channel(), limits, services, messageBytesMax);
            if (http != null) {
                http.shareHttp2(connection, ctx.channel(), session);
            }
            Attributes.Builder attributes = Attributes.newBuilder()
                    .set(CallMemory.OF_NEW_CALL, streams::ofNewCall)
                    .set(Grpc.TRANSPORT_ATTR_LOCAL_ADDR, ctx.channel().localAddress())
                    .set(Grpc.TRANSPORT_ATTR_REMOTE_ADDR, ctx.channel().remoteAddress())
                    .set(
                            GrpcAttributes.ATTR_SECURITY_LEVEL,
                            session == null ? SecurityLevel.NONE : SecurityLevel.PRIVACY_AND_INTEGRITY);
            var event = InternalProtocolNegotiationEvent.getDefault();
            if (session != null) {
                limits.delays().record(ctx.channel());
                attributes.set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session);
                event = InternalProtocolNegotiationEvent.withSecurity(
                        event, new InternalChannelz.Security(new InternalChannelz.Tls(session)));
            }
            ctx.pipeline().addAfter(ctx.name(), null, InternalProtocolNegotiators.grpcNegotiationHandler(connection));
            ctx.pipeline().addAfter(ctx.name(), null, new Http2Input(limits.charge(ctx.channel()), limits.meters()));
            ctx.pipeline().addAfter(ctx.name(), null, new Http2Events(connection.connection(), limits.meters()));
            ctx.pipeline().addAfter(ctx.name(), null, new DeferredFlush());
            Http2Events.drainUntilGoAway(connection.connection(), ctx.channel(), limits.drain());
            ctx.pipeline().addLast(new UnreadOutput(streams));
            // grpc-java starts its handler on this event; without it the connection would hang.
            ctx.fireUserEventTriggered(InternalProtocolNegotiationEvent.withAttributes(event, attributes.build()));
        }

        @Override
        public void startHttp1(ChannelHandlerContext ctx, @Nullable SSLSession session) {
            if (http != null) {
                http.addHttp1(ctx.pipeline(), session);
            }
        }
    }
}
