package dev.quoin.proxy.grpc.kv;

import dev.quoin.client.Client;
import dev.quoin.proxy.grpc.call.Backend;
import dev.quoin.proxy.grpc.call.Caller;
import dev.quoin.proxy.grpc.call.Futures;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;

/** Never returns a revision older than one returned before: a read from a member that lags is repeated on the next. */
public final class Ordering implements Backend {
    private static final int ATTEMPTS_PER_ENDPOINT = 5;
    private static final long RETRY_MILLIS = 20;

    private final Backend next;
    private final Client cluster;
    private final ScheduledExecutorService timer;
    private final AtomicLong highest = new AtomicLong();

    public Ordering(Backend next, Client cluster, ScheduledExecutorService timer) {
        this.next = next;
        this.cluster = cluster;
        this.timer = timer;
    }

    /** The highest revision returned so far. */
    public long floor() {
        return highest.get();
    }

    @Override
    @SuppressWarnings("unchecked") // The request keeps its class.
    public <Q, R> CompletableFuture<R> call(Caller caller, MethodDescriptor<Q, R> method, Q request) {
        long floor = floor();
        // After a restart the proxy does not know what it returned before, so its first read is linearizable.
        Q sent = floor == 0 && request instanceof RangeRequest range
                ? (Q) range.toBuilder().setSerializable(false).build()
                : request;
        boolean read = request instanceof RangeRequest
                || (request instanceof TxnRequest && KeyRange.writtenBy(request).isEmpty());
        return attempt(
                caller,
                method,
                sent,
                read ? floor : 0,
                ATTEMPTS_PER_ENDPOINT * cluster.endpoints().size());
    }

    private <Q, R> CompletableFuture<R> attempt(
            Caller caller, MethodDescriptor<Q, R> method, Q request, long floor, int left) {
        return next.call(caller, method, request).thenCompose(response -> {
            long revision = revisionOf(response);
            if (revision >= floor) {
                highest.accumulateAndGet(revision, Math::max);
                return CompletableFuture.completedFuture(response);
            }
            if (left == 0) {
                throw Status.UNKNOWN
                        .withDescription(
                                "etcdclient: no cluster members have a revision higher than the previously received revision")
                        .asRuntimeException();
            }
            cluster.switchEndpoint();
            return Futures.after(timer, RETRY_MILLIS)
                    .thenCompose(elapsed -> attempt(caller, method, request, floor, left - 1));
        });
    }

    private static long revisionOf(Object response) {
        if (response instanceof RangeResponse range) {
            return range.getHeader().getRevision();
        } else if (response instanceof PutResponse put) {
            return put.getHeader().getRevision();
        } else if (response instanceof DeleteRangeResponse delete) {
            return delete.getHeader().getRevision();
        }
        return response instanceof TxnResponse txn ? txn.getHeader().getRevision() : 0;
    }
}
