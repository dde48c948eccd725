package dev.quoin.proxy.grpc.kv;

import com.google.protobuf.ByteString;
import dev.quoin.api.memory.Charge;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.Lease;
import dev.quoin.client.Watch;
import dev.quoin.proxy.grpc.call.Backend;
import dev.quoin.proxy.grpc.call.Caller;
import dev.quoin.proxy.grpc.call.Futures;
import dev.quoin.proxy.grpc.call.Identity;
import dev.quoin.proxy.grpc.call.Session;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * Read leases, in the protocol of etcd's {@code leasing} package, so that etcd's proxies can share a prefix with ours.
 *
 * <p>The proxy that creates {@code prefix + key} under its session may answer linearizable reads of the key itself. Another
 * proxy that wants to write sets that key to {@code REVOKE} and waits until the holder deletes it or its session expires.
 * Only callers without credentials are served from a lease, because the session has none.
 */
public final class Leasing implements Backend, AutoCloseable {
    static final ByteString REVOKE = Keys.of("REVOKE");
    private static final Duration SESSION_TTL = Duration.ofSeconds(60);
    private static final KeyRange ALL = new KeyRange(Keys.UNBOUNDED, Keys.UNBOUNDED);
    private static final long RETRY_MILLIS = 200;

    private final Backend next;
    private final Client client;
    private final ScheduledExecutorService timer;
    private final ByteString prefix;
    private final LeasedKeys keys;
    private final Session session;
    private volatile @Nullable Lease lease;

    public Leasing(Backend next, Client client, ScheduledExecutorService timer, ByteString prefix, Charge memory) {
        this.keys = new LeasedKeys(memory);
        this.next = next;
        this.client = client;
        this.timer = timer;
        this.prefix = prefix;
        session = new Session(client, timer, SESSION_TTL, this::setUp);
        session.start();
    }

    /** Leases are taken only once the watch for revocations exists, and are all forgotten when it or the session ends. */
    private CompletableFuture<?> setUp(Lease granted) {
        Watch revocations = client.watch(
                Keys.watchOfPrefix(prefix).build(),
                response -> response.getEventsList().forEach(event -> onEvent(granted, event)));
        Futures.onDone(revocations.done(), (closed, failure) -> granted.close());
        Futures.onDone(granted.done(), (ended, failure) -> revocations.close());
        return revocations.created().thenRun(() -> {
            keys.release(ALL);
            lease = granted;
        });
    }

    private void onEvent(Lease own, Event event) {
        KeyValue marker = event.getKv();
        ByteString key = marker.getKey().substring(prefix.size());
        boolean revoked = marker.getLease() == own.id() && marker.getValue().equals(REVOKE);
        if (revoked || (event.getType() == Event.EventType.DELETE && keys.revision(key) < marker.getModRevision())) {
            keys.release(new KeyRange(key, ByteString.EMPTY));
        }
        if (revoked) {
            rescind(own, key, marker.getCreateRevision());
        }
    }

    private void rescind(Lease own, ByteString key, long revision) {
        TxnRequest txn = TxnRequest.newBuilder()
                .addCompare(created(prefix.concat(key), Compare.CompareResult.EQUAL, revision))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(prefix.concat(key))))
                .build();
        Futures.onDone(client.txn(txn), (response, failure) -> {
            if (failure != null && own.isAlive()) {
                Futures.onDone(Futures.after(timer, RETRY_MILLIS), (elapsed, never) -> rescind(own, key, revision));
            }
        });
    }

    static Compare.Builder created(ByteString key, Compare.CompareResult result, long revision) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.CREATE)
                .setResult(result)
                .setCreateRevision(revision);
    }

    @Override
    @SuppressWarnings("unchecked") // Each request is answered by its own class of response.
    public <Q, R> CompletableFuture<R> call(Caller caller, MethodDescriptor<Q, R> method, Q request) {
        Lease own = lease;
        if (request instanceof RangeRequest range && own != null && own.isAlive() && isLeasable(caller, range)) {
            return (CompletableFuture<R>) read(caller, range, own);
        }
        if (request instanceof AuthEnableRequest && own != null) {
            return next.call(caller, method, request).thenApply(response -> {
                own.close();
                return response;
            });
        }
        List<KeyRange> written = KeyRange.writtenBy(request);
        if (written.isEmpty() || written.stream().anyMatch(range -> range.key().isEmpty())) {
            return next.call(caller, method, request);
        }
        keys.beginWrite(written);
        LeasedWrite write = new LeasedWrite(next, client, caller, prefix, () -> lease);
        return (CompletableFuture<R>) write.run(request, written, keys).whenComplete((response, failure) -> {
            if (failure != null) {
                written.forEach(this::giveUp);
            }
            keys.endWrite(written);
        });
    }

    /** A failed write may be applied later. Its guard fails under any lease taken from now on, but not under the old ones. */
    private void giveUp(KeyRange range) {
        Lease own = lease;
        keys.release(range).forEach((key, revision) -> {
            if (own != null) {
                rescind(own, key, revision);
            }
        });
    }

    private boolean isLeasable(Caller caller, RangeRequest range) {
        RangeRequest plain = RangeRequest.newBuilder()
                .setKey(range.getKey())
                .setLimit(range.getLimit())
                .build();
        return caller.identity().equals(Identity.ANONYMOUS)
                && !range.getKey().isEmpty()
                && !range.getKey().startsWith(prefix)
                && range.equals(plain);
    }

    private CompletableFuture<RangeResponse> read(Caller caller, RangeRequest range, Lease own) {
        ByteString key = range.getKey();
        RangeResponse held = keys.value(key);
        if (held != null) {
            return CompletableFuture.completedFuture(held);
        }
        LeasedKeys.Ticket ticket = keys.beginRead(key);
        if (ticket == null) {
            return next.call(caller, KVGrpc.getRangeMethod(), range);
        }
        if (!ticket.acquire) {
            return next.call(caller, KVGrpc.getRangeMethod(), range)
                    .whenComplete((response, failure) -> keys.endRead(key, ticket, 0, response));
        }
        RequestOp get = RequestOp.newBuilder().setRequestRange(range).build();
        TxnRequest acquire = TxnRequest.newBuilder()
                .addCompare(created(prefix.concat(key), Compare.CompareResult.EQUAL, 0))
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.LEASE)
                        .setLease(0))
                .addSuccess(get)
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(prefix.concat(key))
                                .setLease(own.id())))
                .addFailure(get)
                .build();
        return next.call(caller, KVGrpc.getTxnMethod(), acquire)
                .thenApply(txn -> {
                    RangeResponse value = txn.getResponses(0).getResponseRange().toBuilder()
                            .setHeader(txn.getHeader())
                            .build();
                    keys.endRead(
                            key,
                            ticket,
                            txn.getSucceeded() && own.isAlive()
                                    ? txn.getHeader().getRevision()
                                    : 0,
                            value);
                    return value;
                })
                .exceptionallyCompose(failure -> {
                    keys.endRead(key, ticket, 0, null);
                    return next.call(caller, KVGrpc.getRangeMethod(), range);
                });
    }

    @Override
    public void close() {
        session.close();
    }
}
