package dev.quoin.proxy.grpc.call;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Answers unary calls: the cluster, or a layer in front of it. Implementations do not block. */
public interface Backend {
    <Q, R> CompletableFuture<R> call(Caller caller, MethodDescriptor<Q, R> method, Q request);

    static Backend over(Channel channel) {
        return over(channel, Duration.ZERO);
    }

    /**
     * Sends calls over a channel.
     *
     * @param timeout of each call, beside the caller's own deadline; zero for none
     */
    static Backend over(Channel channel, Duration timeout) {
        return new Backend() {
            @Override
            public <Q, R> CompletableFuture<R> call(Caller caller, MethodDescriptor<Q, R> method, Q request) {
                CallOptions options = timeout.isZero()
                        ? CallOptions.DEFAULT
                        : CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
                SingleResponse<R> response = new SingleResponse<>();
                ClientCall<Q, R> call = caller.start(channel, method, options, response);
                call.request(2);
                call.sendMessage(request);
                call.halfClose();
                return response.result;
            }
        };
    }
}
