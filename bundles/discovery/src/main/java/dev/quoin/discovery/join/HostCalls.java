package dev.quoin.discovery.join;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.BiFunction;

/** Calls through the application that embeds the member, as {@link dev.quoin.api.join.Joining#TRANSPORT} describes. */
public record HostCalls(BiFunction<List<String>, byte[], CompletableFuture<byte[]>> transport) implements ClusterCalls {
    @Override
    public <Q extends Message, R> R call(String endpoint, MethodDescriptor<Q, R> method, Q request)
            throws InterruptedException {
        try {
            byte[] response = transport
                    .apply(List.of(endpoint, method.getFullMethodName()), request.toByteArray())
                    .get();
            return method.parseResponse(new ByteArrayInputStream(response));
        } catch (ExecutionException e) {
            String[] status =
                    String.valueOf(requireNonNull(e.getCause()).getMessage()).split(": ", 2);
            throw Status.Code.valueOf(status[0])
                    .toStatus()
                    .withDescription(status[1])
                    .asRuntimeException();
        }
    }
}
