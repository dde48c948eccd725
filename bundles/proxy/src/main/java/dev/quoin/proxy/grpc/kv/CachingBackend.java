package dev.quoin.proxy.grpc.kv;

import com.google.protobuf.ByteString;
import dev.quoin.client.Keys;
import dev.quoin.proxy.grpc.call.Backend;
import dev.quoin.proxy.grpc.call.Caller;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.v3electionpb.ElectionGrpc;
import dev.quoin.rpc.grpc.v3lockpb.LockGrpc;
import dev.quoin.rpc.v3electionpb.CampaignRequest;
import dev.quoin.rpc.v3electionpb.ProclaimRequest;
import dev.quoin.rpc.v3electionpb.ResignRequest;
import dev.quoin.rpc.v3lockpb.LockRequest;
import dev.quoin.rpc.v3lockpb.UnlockRequest;
import io.grpc.Context;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Answers serializable ranges from the cache, and invalidates it before it reports the end of a write. */
public final class CachingBackend implements Backend {
    /** The calls after which a caller may no longer read what was cached for it. */
    public static final List<MethodDescriptor<?, ?>> PERMISSION_CHANGES = List.of(
            AuthGrpc.getAuthEnableMethod(),
            AuthGrpc.getUserDeleteMethod(),
            AuthGrpc.getUserChangePasswordMethod(),
            AuthGrpc.getUserRevokeRoleMethod(),
            AuthGrpc.getRoleDeleteMethod(),
            AuthGrpc.getRoleGrantPermissionMethod(),
            AuthGrpc.getRoleRevokePermissionMethod());

    /** The calls of the Lock and Election services that write keys. */
    public static final List<MethodDescriptor<?, ?>> LOCKS_AND_ELECTIONS = List.of(
            LockGrpc.getLockMethod(),
            LockGrpc.getUnlockMethod(),
            ElectionGrpc.getCampaignMethod(),
            ElectionGrpc.getProclaimMethod(),
            ElectionGrpc.getResignMethod());

    private final Backend next;
    private final RangeCache cache;
    private final LongSupplier revisionMin;

    /**
     * Puts a cache in front of {@code next}.
     *
     * @param revisionMin the oldest revision that a cached response may have
     */
    public CachingBackend(Backend next, RangeCache cache, LongSupplier revisionMin) {
        this.next = next;
        this.cache = cache;
        this.revisionMin = revisionMin;
    }

    @Override
    @SuppressWarnings("unchecked") // A RangeRequest is answered by a RangeResponse.
    public <Q, R> CompletableFuture<R> call(Caller caller, MethodDescriptor<Q, R> method, Q request) {
        if (request instanceof RangeRequest range) {
            return (CompletableFuture<R>)
                    (range.getSerializable() ? serializable(caller, range) : linearizable(caller, range));
        }
        return next.call(caller, method, request).whenComplete((response, failure) -> {
            ByteString prefix = lockPrefix(request);
            if (prefix != null) {
                cache.invalidate(KeyRange.of(Keys.rangeOfPrefix(prefix).build()));
            } else if (request instanceof PutRequest
                    || request instanceof DeleteRangeRequest
                    || request instanceof TxnRequest) {
                invalidate(request, response);
            } else if (failure == null) {
                cache.clear(); // A compaction, a revoked lease, or a change of permissions.
            }
        });
    }

    /** What the key that a lock or election request writes begins with; null for other requests. */
    private static @Nullable ByteString lockPrefix(Object request) {
        if (request instanceof LockRequest lock) {
            return lock.getName();
        } else if (request instanceof UnlockRequest unlock) {
            return unlock.getKey();
        } else if (request instanceof CampaignRequest campaign) {
            return campaign.getName();
        } else if (request instanceof ProclaimRequest proclaim) {
            return proclaim.getLeader().getKey();
        }
        return request instanceof ResignRequest resign ? resign.getLeader().getKey() : null;
    }

    /** A failed write may still have been applied. A failed comparison suggests that the caller read stale data. */
    private void invalidate(Object request, @Nullable Object response) {
        KeyRange.writtenBy(request).forEach(cache::invalidate);
        if (request instanceof TxnRequest txn && response instanceof TxnResponse result && !result.getSucceeded()) {
            txn.getCompareList()
                    .forEach(compare -> cache.invalidate(new KeyRange(compare.getKey(), compare.getRangeEnd())));
        }
    }

    private CompletableFuture<RangeResponse> serializable(Caller caller, RangeRequest request) {
        RangeCache.Key key = new RangeCache.Key(caller.identity(), request);
        RangeResponse cached = cache.get(key, revisionMin.getAsLong());
        if (cached == null) {
            return read(caller, key, request);
        }
        Caller detached = new Caller(caller.identity(), false, caller.apiVersion(), Context.ROOT);
        return cache.confirm(key, () -> next.call(detached, KVGrpc.getTxnMethod(), permissionCheck(request)))
                .thenCompose(permitted ->
                        permitted ? CompletableFuture.completedFuture(cached) : read(caller, key, request));
    }

    /** A transaction that reads nothing. A member checks the permissions of both branches, and runs only the first. */
    private static TxnRequest permissionCheck(RangeRequest request) {
        return TxnRequest.newBuilder()
                .addFailure(RequestOp.newBuilder().setRequestRange(request))
                .build();
    }

    private CompletableFuture<RangeResponse> read(Caller caller, RangeCache.Key key, RangeRequest request) {
        RangeCache.Entry entry = cache.reserve(key);
        return next.call(caller, KVGrpc.getRangeMethod(), request)
                .whenComplete((response, failure) -> cache.fill(entry, response));
    }

    private CompletableFuture<RangeResponse> linearizable(Caller caller, RangeRequest request) {
        return next.call(caller, KVGrpc.getRangeMethod(), request).thenApply(response -> {
            if (cache.size() > 0) {
                cache.revalidate(
                        new RangeCache.Key(
                                caller.identity(),
                                request.toBuilder().setSerializable(true).build()),
                        response);
            }
            return response;
        });
    }
}
