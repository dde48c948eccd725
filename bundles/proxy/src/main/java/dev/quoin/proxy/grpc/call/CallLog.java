package dev.quoin.proxy.grpc.call;

import io.grpc.ForwardingServerCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each finished call. Payloads are left out, because they hold values and passwords. */
public final class CallLog implements ServerInterceptor {
    private static final Logger LOG = LoggerFactory.getLogger(CallLog.class);

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        long started = System.nanoTime();
        ServerCall<Q, R> logged = new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                LOG.atInfo()
                        .addKeyValue("grpc.service", getMethodDescriptor().getServiceName())
                        .addKeyValue("grpc.method", getMethodDescriptor().getBareMethodName())
                        .addKeyValue("grpc.code", status.getCode())
                        .addKeyValue("grpc.time_ms", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - started))
                        .addKeyValue("peer.address", getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR))
                        .log("finished call");
                super.close(status, trailers);
            }
        };
        return next.startCall(logged, headers);
    }
}
