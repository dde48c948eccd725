package dev.quoin.endpoint.grpc;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.netty.buffer.ByteBufHolder;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;

/**
 * Charges what services write to a connection until the socket has taken it. It reads the stream's ID from grpc-java's
 * internal write command, so check it when upgrading that library.
 */
final class UnreadOutput extends ChannelOutboundHandlerAdapter {
    private static final MethodHandle STREAM_ID = streamId();

    private final ChargedStreams streams;

    UnreadOutput(ChargedStreams streams) {
        this.streams = streams;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // the writer observes the promise
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        // Of grpc-java's commands, only those that send data hold a buffer.
        if (message instanceof ByteBufHolder command) {
            ChargedStream stream = streams.find(idOf(command));
            if (stream != null) {
                stream.writing(command.content().capacity(), promise);
            }
        }
        ctx.write(message, promise);
    }

    private static int idOf(ByteBufHolder command) {
        try {
            return (int) STREAM_ID.invokeExact(command);
        } catch (Throwable e) {
            throw new LinkageError("this version of grpc-java is not supported", e);
        }
    }

    private static MethodHandle streamId() {
        try {
            Method stream = Class.forName(
                            "io.grpc.netty.SendGrpcFrameCommand",
                            false,
                            GrpcHttp2ConnectionHandler.class.getClassLoader())
                    .getDeclaredMethod("stream");
            Method id = stream.getReturnType().getDeclaredMethod("id");
            stream.setAccessible(true);
            id.setAccessible(true);
            MethodHandles.Lookup lookup = MethodHandles.lookup();
            return MethodHandles.filterReturnValue(lookup.unreflect(stream), lookup.unreflect(id))
                    .asType(MethodType.methodType(int.class, ByteBufHolder.class));
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("this version of grpc-java is not supported", e);
        }
    }
}
