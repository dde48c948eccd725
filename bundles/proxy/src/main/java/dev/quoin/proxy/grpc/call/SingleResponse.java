package dev.quoin.proxy.grpc.call;

import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Completes a future with the response of a call. */
final class SingleResponse<R> extends ClientCall.Listener<R> {
    final CompletableFuture<R> result = new CompletableFuture<>();
    private @Nullable R response;

    @Override
    public void onMessage(R message) {
        response = message;
    }

    @Override
    public void onClose(Status status, Metadata trailers) {
        if (status.isOk() && response != null) {
            result.complete(response);
        } else {
            result.completeExceptionally(
                    (status.isOk() ? Status.INTERNAL.withDescription("the member sent no response") : status)
                            .asRuntimeException());
        }
    }
}
