package dev.quoin.proxy.grpc.call;

import dev.quoin.api.memory.CallTypes;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Lets a read wait whose response has found no memory. The size of a response is known only at its end, so the read waits for twice
 * what had arrived, and is sent again. It holds nothing meanwhile, and waits until its client gives up.
 */
public record RepeatedReads(Backend next, MemoryBudget budget, Executor loop) implements Backend {

    @Override
    public <Q, R> CompletableFuture<R> call(Caller caller, MethodDescriptor<Q, R> method, Q request) {
        boolean reads = request instanceof RangeRequest || CallTypes.isReadOnlyTxn(request);
        return reads ? attempt(caller, method, request, open(caller)) : next.call(caller, method, request);
    }

    private Charge open(Caller caller) {
        return ChargedResponses.open(budget, caller.context());
    }

    /** The call to the cluster closes {@code memory}. */
    private <Q, R> CompletableFuture<R> attempt(
            Caller caller, MethodDescriptor<Q, R> method, Q request, Charge memory) {
        Caller charged = caller.within(caller.context().withValue(ChargedResponses.READ, memory));
        return next.call(charged, method, request).exceptionallyCompose(failure -> {
            memory.close();
            Throwable cause = failure;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            if (!(cause instanceof ChargedResponses.NoRoom lack)) {
                return CompletableFuture.failedFuture(failure);
            }
            return await(caller, lack.bytes).thenCompose(room -> attempt(caller, method, request, room));
        });
    }

    private CompletableFuture<Charge> await(Caller caller, long arrived) {
        Charge room = open(caller);
        long spare = arrived;
        while (spare > 0 && !room.couldHold(arrived + spare)) {
            spare /= 2;
        }
        CompletableFuture<Charge> granted = new CompletableFuture<>();
        Context.CancellationListener gone = context -> {
            Status status = Objects.requireNonNullElse(Contexts.statusFromCancelled(context), Status.CANCELLED);
            if (granted.completeExceptionally(status.asRuntimeException())) {
                room.close();
            }
        };
        caller.context().addListener(gone, Runnable::run);
        Runnable resume = () -> loop.execute(() -> {
            caller.context().removeListener(gone);
            granted.complete(room);
        });
        if (room.addOrWait(arrived + spare, resume)) {
            resume.run();
        }
        return granted;
    }
}
