package dev.quoin.calls;

import dev.quoin.api.server.EtcdError;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;

/**
 * An Authenticate call, which never ends with exactly etcd's "server stopped". Go's client logs in before it reopens a
 * stream. It turns etcd's own error texts into errors without a gRPC code, and cancels its watches for good on those,
 * while it retries any other UNAVAILABLE. etcd closes its ports before it stops; this endpoint's ports stay open.
 */
final class LoginCall<Q, R> extends ForwardingServerCall.SimpleForwardingServerCall<Q, R> {
    private static final String METHOD = "etcdserverpb.Auth/Authenticate";
    private static final String STOPPED = EtcdError.STOPPED.text();

    private LoginCall(ServerCall<Q, R> call) {
        super(call);
    }

    /** Wraps an Authenticate call, and returns any other call unchanged. */
    static <Q, R> ServerCall<Q, R> wrap(ServerCall<Q, R> call) {
        return call.getMethodDescriptor().getFullMethodName().equals(METHOD) ? new LoginCall<>(call) : call;
    }

    @Override
    public void close(Status status, Metadata trailers) {
        boolean stopped = STOPPED.equals(status.getDescription());
        super.close(
                stopped ? status.withDescription(STOPPED + ": try again, or use another member") : status, trailers);
    }
}
