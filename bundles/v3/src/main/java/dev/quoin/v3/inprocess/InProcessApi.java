package dev.quoin.v3.inprocess;

import dev.quoin.calls.member.ForwardedName;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.HandlerRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.ServerStreamTracer;
import org.jspecify.annotations.Nullable;

/** A channel to the services. It connects on the first call, since most members have no in-process callers. */
final class InProcessApi extends Channel implements AutoCloseable {
    private final HandlerRegistry services;
    private final ServerStreamTracer.Factory tracer;
    private volatile @Nullable InProcessConnection connection;
    private boolean closed;

    InProcessApi(HandlerRegistry services, ServerStreamTracer.Factory tracer) {
        this.services = services;
        this.tracer = tracer;
    }

    private Channel channel() {
        InProcessConnection present = connection;
        return (present == null ? connect() : present).channel();
    }

    private synchronized InProcessConnection connect() {
        InProcessConnection present = connection;
        if (present == null) {
            present = InProcessConnection.open(services, tracer);
            if (closed) {
                present.close();
            }
            connection = present;
        }
        return present;
    }

    @Override
    public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        return ForwardedName.attach(channel().newCall(method, options), options);
    }

    @Override
    public String authority() {
        return channel().authority();
    }

    /** Ends all calls, and the threads. New calls fail as unavailable. */
    @Override
    public void close() {
        InProcessConnection ending;
        synchronized (this) {
            closed = true;
            ending = connection;
        }
        if (ending != null) {
            ending.close();
        }
    }
}
