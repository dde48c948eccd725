package dev.quoin.endpoint.grpc;

import dev.quoin.calls.ReadinessGate;
import io.grpc.Status;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;

/**
 * Ends a call for both its client and its service.
 *
 * @param retryable whether the client should try another member or reopen its stream, which it does only after UNAVAILABLE
 * @param hasOutput whether a response still waits for the socket
 */
@SuppressWarnings("FutureReturnValueIgnored") // a write that fails closes its stream or the connection
record CallRefusal(String reason, boolean retryable, boolean hasOutput) {

    void send(ChargedStreams connection, ChannelHandlerContext ctx, Http2Stream stream) {
        Http2ConnectionHandler handler = connection.handler;
        try {
            // Makes grpc-java see a cancellation by the client.
            connection.grpc().onRstStreamRead(ctx, stream.id(), Http2Error.CANCEL.code());
            Http2Error error = Http2Error.NO_ERROR;
            if (hasOutput) {
                // Trailers would wait behind the output. Go's client opens a stream again after an internal error.
                // ENHANCE_YOUR_CALM would become RESOURCE_EXHAUSTED, although a write has been applied.
                error = Http2Error.INTERNAL_ERROR;
            } else if (stream.state().localSideOpen()) {
                Http2Headers trailers = trailers(stream, connection.services.holdsCalls());
                handler.encoder().writeHeaders(ctx, stream.id(), trailers, 0, true, ctx.newPromise());
            }
            handler.resetStream(ctx, stream.id(), error.code(), ctx.newPromise());
            handler.flush(ctx);
        } catch (Http2Exception e) {
            handler.onError(ctx, false, e);
        }
    }

    private Http2Headers trailers(Http2Stream stream, boolean starting) {
        Http2Headers trailers = new DefaultHttp2Headers();
        if (!stream.isHeadersSent()) {
            trailers.status("200").set("content-type", "application/grpc");
        }
        Status.Code code = starting || retryable ? Status.Code.UNAVAILABLE : Status.Code.RESOURCE_EXHAUSTED;
        return trailers.setInt("grpc-status", code.value()).set("grpc-message", starting ? ReadinessGate.FULL : reason);
    }
}
