package dev.quoin.shell;

import dev.quoin.rpc.grpc.admin.AdminGrpc;
import dev.quoin.shell.commands.Connection;
import io.grpc.Channel;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;

/** The admin service of this framework behind a channel of one command's own; no socket is involved. */
final class LocalConnection implements Connection {
    private final Server server;
    private final ManagedChannel channel;

    private LocalConnection(Server server, ManagedChannel channel) {
        this.server = server;
        this.channel = channel;
    }

    static Connection to(AdminGrpc.AsyncService admin) {
        String name = InProcessServerBuilder.generateName();
        try {
            Server server = InProcessServerBuilder.forName(name)
                    .directExecutor()
                    .addService(AdminGrpc.bindService(admin))
                    .intercept(new AlwaysReady())
                    .build()
                    .start();
            return new LocalConnection(
                    server,
                    InProcessChannelBuilder.forName(name).directExecutor().build());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Channel channel() {
        return channel;
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    /**
     * The service drops steps while a call is not ready. Unlike a socket, the in-process transport has no buffer that counts
     * as ready, and would drop each step that comes while the one before is printed.
     */
    private static final class AlwaysReady implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            return next.startCall(
                    new SimpleForwardingServerCall<>(call) {
                        @Override
                        public boolean isReady() {
                            return true;
                        }
                    },
                    headers);
        }
    }
}
