package dev.quoin.endpoint.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpResponse;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** What carries one request and its response: an HTTP/1.1 connection or an HTTP/2 stream. Called on the event loop. */
interface Transport {

    /** Any thread. */
    Channel channel();

    /** The TLS session, if there is one. Any thread. */
    @Nullable
    SSLSession session();

    /** Writes status and headers without flushing. The response to an upgrade has status 101. */
    void writeHead(HttpResponse head);

    /** Writes a part of the body without flushing. */
    ChannelFuture writeBody(ByteBuf part, boolean last);

    /** Sends what was written. */
    void flush();

    /** The whole response has left this process. */
    void responded();

    /** Drops the connection or the stream. */
    void abort();

    /** The handler takes request bytes again after a pause. */
    void resumeReading();
}
