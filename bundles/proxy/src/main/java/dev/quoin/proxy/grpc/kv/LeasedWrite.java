package dev.quoin.proxy.grpc.kv;

import com.google.protobuf.ByteString;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Lease;
import dev.quoin.client.Watch;
import dev.quoin.proxy.grpc.call.Backend;
import dev.quoin.proxy.grpc.call.Caller;
import dev.quoin.proxy.grpc.call.Futures;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.ResponseOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Context;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One write under leasing. It runs in a transaction that fails while another proxy holds a lease on a key it may change. */
final class LeasedWrite {
    /** Guards count against the member's limit of operations, so more ranges than this share one guard. */
    private static final int GUARDS_MAX = 16;

    private final Backend next;
    private final Client client;
    private final Caller caller;
    private final ByteString prefix;
    private final Supplier<@Nullable Lease> session;

    LeasedWrite(Backend next, Client client, Caller caller, ByteString prefix, Supplier<@Nullable Lease> session) {
        this.next = next;
        this.client = client;
        this.caller = caller;
        this.prefix = prefix;
        this.session = session;
    }

    CompletableFuture<Object> run(Object request, List<KeyRange> written, LeasedKeys held) {
        RequestOp.Builder operation = RequestOp.newBuilder();
        if (request instanceof PutRequest put) {
            operation.setRequestPut(put);
        } else if (request instanceof DeleteRangeRequest delete) {
            operation.setRequestDeleteRange(delete);
        } else {
            operation.setRequestTxn((TxnRequest) request);
        }
        List<KeyRange> distinct = written.stream().distinct().toList();
        List<KeyRange> guarded = distinct.size() > GUARDS_MAX ? List.of(cover(distinct)) : distinct;
        return attempt(operation.build(), guarded, range -> range.isSingle() ? held.revision(range.key()) : 0);
    }

    private static KeyRange cover(List<KeyRange> ranges) {
        ByteString first =
                ranges.stream().map(KeyRange::key).min(KeyRange.ORDER).orElseThrow();
        if (ranges.stream().anyMatch(range -> range.end().equals(Keys.UNBOUNDED))) {
            return new KeyRange(first, Keys.UNBOUNDED);
        }
        Stream<ByteString> ends =
                ranges.stream().map(range -> range.isSingle() ? range.key().concat(Keys.UNBOUNDED) : range.end());
        return new KeyRange(first, ends.max(KeyRange.ORDER).orElseThrow());
    }

    /** @param cleared the revision up to which each leasing key of a range is known to be this proxy's own */
    private CompletableFuture<Object> attempt(
            RequestOp operation, List<KeyRange> guarded, ToLongFunction<KeyRange> cleared) {
        TxnRequest.Builder txn = TxnRequest.newBuilder().addSuccess(operation);
        for (KeyRange range : guarded) {
            ByteString key = prefix.concat(range.key());
            ByteString end = range.isSingle()
                    ? ByteString.EMPTY
                    : range.end().equals(Keys.UNBOUNDED) ? Keys.prefixEnd(prefix) : prefix.concat(range.end());
            txn.addCompare(Leasing.created(key, Compare.CompareResult.LESS, cleared.applyAsLong(range) + 1)
                    .setRangeEnd(end));
            txn.addFailure(RequestOp.newBuilder()
                    .setRequestRange(RangeRequest.newBuilder().setKey(key).setRangeEnd(end)));
        }
        return next.call(caller, KVGrpc.getTxnMethod(), txn.build()).thenCompose(response -> {
            if (response.getSucceeded()) {
                return CompletableFuture.completedFuture(unwrap(response.getResponses(0), response.getHeader()));
            }
            CompletableFuture<?> revoked = CompletableFuture.completedFuture(null);
            Lease own = session.get();
            for (ResponseOp markers : response.getResponsesList()) {
                for (KeyValue marker : markers.getResponseRange().getKvsList()) {
                    if (marker.getLease() != 0 && (own == null || marker.getLease() != own.id())) {
                        revoked = revoked.thenCompose(previous -> revoke(marker));
                    }
                }
            }
            return revoked.thenCompose(all ->
                    attempt(operation, guarded, range -> response.getHeader().getRevision()));
        });
    }

    private CompletableFuture<Void> revoke(KeyValue marker) {
        TxnRequest txn = TxnRequest.newBuilder()
                .addCompare(Leasing.created(marker.getKey(), Compare.CompareResult.EQUAL, marker.getCreateRevision()))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(marker.getKey())
                                .setValue(Leasing.REVOKE)
                                .setIgnoreLease(true)))
                .build();
        return next.call(caller, KVGrpc.getTxnMethod(), txn)
                .thenCompose(response -> response.getSucceeded()
                        ? deletion(marker.getKey(), response.getHeader().getRevision() + 1)
                        : CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<Void> deletion(ByteString key, long revision) {
        CompletableFuture<Void> deleted = new CompletableFuture<>();
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(key)
                .setStartRevision(revision)
                .addFilters(WatchCreateRequest.FilterType.NOPUT)
                .build();
        Watch watch = client.intercept(caller.identity()).watch(request, response -> {
            if (response.getEventsCount() > 0) {
                deleted.complete(null);
            }
        });
        Context.CancellationListener cancelled = context -> watch.close();
        caller.context().addListener(cancelled, Runnable::run);
        Futures.onDone(
                watch.done(),
                (closed, failure) -> deleted.completeExceptionally(
                        failure == null ? Status.CANCELLED.asRuntimeException() : failure));
        return deleted.whenComplete((ignored, failure) -> {
            caller.context().removeListener(cancelled);
            watch.close();
        });
    }

    private static Object unwrap(ResponseOp result, ResponseHeader header) {
        return switch (result.getResponseCase()) {
            case RESPONSE_PUT ->
                result.getResponsePut().toBuilder().setHeader(header).build();
            case RESPONSE_DELETE_RANGE ->
                result.getResponseDeleteRange().toBuilder().setHeader(header).build();
            default -> result.getResponseTxn().toBuilder().setHeader(header).build();
        };
    }
}
