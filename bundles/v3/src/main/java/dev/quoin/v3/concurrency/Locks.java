package dev.quoin.v3.concurrency;

import dev.quoin.rpc.grpc.v3lockpb.LockGrpc;
import dev.quoin.rpc.v3lockpb.LockRequest;
import dev.quoin.rpc.v3lockpb.LockResponse;
import dev.quoin.rpc.v3lockpb.UnlockRequest;
import dev.quoin.rpc.v3lockpb.UnlockResponse;
import dev.quoin.v3.call.MemberSlot;
import dev.quoin.v3.call.Service;
import io.grpc.ServerServiceDefinition;
import java.util.concurrent.CompletableFuture;

/** The methods of the Lock service. */
public final class Locks {

    private static final String EXPIRED = "mutex: session is expired";

    private Locks() {}

    /** Returns the definition of the Lock service. */
    public static ServerServiceDefinition service(MemberSlot slot) {
        return new Service(LockGrpc.SERVICE_NAME, slot)
                .add(LockGrpc.getLockMethod(), LockRequest.getDefaultInstance(), SessionCall.unary(slot, Locks::lock))
                .add(
                        LockGrpc.getUnlockMethod(),
                        UnlockRequest.getDefaultInstance(),
                        SessionCall.unary(slot, Locks::unlock))
                .build();
    }

    private static CompletableFuture<LockResponse> lock(Session session, LockRequest request) {
        KeyQueue queue = new KeyQueue(session, request.getName());
        return queue.join(request.getLease(), null)
                .thenCompose(joined -> queue.awaitTurn(joined, EXPIRED)
                        .thenApply(header -> LockResponse.newBuilder()
                                .setHeader(header)
                                .setKey(joined.ticket().key())
                                .build()));
    }

    private static CompletableFuture<UnlockResponse> unlock(Session session, UnlockRequest request) {
        return session.delete(request.getKey())
                .thenApply(deleted -> UnlockResponse.newBuilder()
                        .setHeader(deleted.getHeader())
                        .build());
    }
}
