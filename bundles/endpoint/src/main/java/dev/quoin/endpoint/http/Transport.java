package dev.quoin.endpoint.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.HttpResponse;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** What carries one request and its response: an HTTP/1.1 connection or an HTTP/2 stream. Called on the event loop. */
interface Transport {

    /** May be called on any thread. */
    Channel channel();

    /** The TLS session, or null. May be called on any thread. */
    @Nullable
    SSLSession session();

    RemoteSide remote();

    /** Writes status and headers without flushing. The response to an upgrade has status 101. */
    void writeHead(HttpResponse head);

    /** Writes a part of the body without flushing. */
    ChannelFuture writeBody(ByteBuf part, boolean last);

    void flush();

    /** Called when the whole response has been written to the socket. */
    void responded();

    /** Drops the connection or the stream. */
    void abort();

    /** Called when the handler accepts request bytes again after a pause. */
    void resumeReading();
}
