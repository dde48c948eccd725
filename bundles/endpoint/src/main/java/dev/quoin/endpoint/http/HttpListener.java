package dev.quoin.endpoint.http;

import dev.quoin.common.netty.Gate;
import dev.quoin.endpoint.connection.ConnectionLimit;
import dev.quoin.endpoint.connection.FirstBytes;
import dev.quoin.endpoint.connection.Protocols;
import dev.quoin.endpoint.connection.TlsAdmission;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import java.io.IOException;
import java.net.SocketAddress;
import java.util.Map;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** A listener that serves HTTP handlers and no gRPC: HTTP/1.1, and with TLS also HTTP/2. */
public final class HttpListener {
    private final HttpPipeline http;
    private final @Nullable TlsAdmission admission;
    private final @Nullable Gate gate;
    private final ConnectionLimit connections;

    /** @param gate can cut the connections while the listener stays open; null if that is not needed */
    public HttpListener(
            HttpPipeline http, @Nullable TlsAdmission admission, @Nullable Gate gate, ConnectionLimit connections) {
        this.http = http;
        this.admission = admission;
        this.gate = gate;
        this.connections = connections;
    }

    /** Binds the address. Closing the returned channel stops the listener. */
    public Channel open(
            EventLoopGroup loops,
            SocketAddress address,
            ChannelFactory<ServerChannel> channels,
            Map<ChannelOption<Boolean>, Boolean> options)
            throws IOException {
        ServerBootstrap bootstrap =
                new ServerBootstrap().group(loops).channelFactory(channels).childHandler(new Start());
        options.forEach(bootstrap::option);
        var bound = bootstrap.bind(address).awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(bound.cause().getMessage(), bound.cause());
        }
        return bound.channel();
    }

    private final class Start extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel channel) {
            if (gate != null) {
                gate.admit(channel);
            }
            channel.pipeline().addLast(new FirstBytes(new OnlyHttp(), admission, connections));
        }
    }

    private final class OnlyHttp implements Protocols {
        @Override
        public boolean http2() {
            return admission != null;
        }

        @Override
        public boolean http1() {
            return true;
        }

        @Override
        public void startHttp2(ChannelHandlerContext ctx, @Nullable SSLSession session) {
            http.addHttp2(ctx.pipeline(), session);
        }

        @Override
        public void startHttp1(ChannelHandlerContext ctx, @Nullable SSLSession session) {
            http.addHttp1(ctx.pipeline(), session);
        }
    }
}
