package dev.quoin.endpoint.connection;

import dev.quoin.calls.ReadinessGate;
import io.netty.channel.ChannelHandlerContext;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** Sets up a connection once {@link FirstBytes} has detected its protocol. Called on the connection's event loop. */
public interface Protocols {
    /** Whether this listener speaks HTTP/2. */
    boolean http2();

    /** Whether this listener speaks HTTP/1.1. */
    boolean http1();

    /** The gate that holds new gRPC connections; null on a listener without gRPC. */
    default @Nullable ReadinessGate gate() {
        return null;
    }

    /** Adds the HTTP/2 handlers after {@code ctx}'s handler, which is then removed and replays what it has read. */
    void startHttp2(ChannelHandlerContext ctx, @Nullable SSLSession session);

    /** Adds handlers for HTTP/1.1 at the end of the pipeline. */
    void startHttp1(ChannelHandlerContext ctx, @Nullable SSLSession session);
}
