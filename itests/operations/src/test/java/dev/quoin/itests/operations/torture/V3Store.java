package dev.quoin.itests.operations.torture;

import static com.google.protobuf.ByteString.copyFromUtf8;

import com.google.protobuf.ByteString;
import dev.quoin.history.Operation;
import dev.quoin.history.Response;
import dev.quoin.history.WatchLog;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchProgressRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import dev.quoin.rpc.grpc.v3lockpb.LockGrpc;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.rpc.v3lockpb.LockRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** The v3 API, over gRPC or the JSON gateway. */
final class V3Store implements Store {
    private static final ByteString ALL = ByteString.copyFrom(new byte[] {0});

    private static final WatchRequest PROGRESS = WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build();

    /** A lock's lease is not renewed, but revoked. */
    private static final int LOCK_TTL_SECONDS = 600;

    private final Session session;
    private long lockLease;

    V3Store(Session session) {
        this.session = session;
    }

    static RangeRequest serializable(String key) {
        return RangeRequest.newBuilder()
                .setKey(copyFromUtf8(key))
                .setSerializable(true)
                .build();
    }

    @Override
    public Response execute(Operation operation) throws Retry, InterruptedException {
        ByteString key = copyFromUtf8(operation.key());
        if (operation instanceof Operation.Put put) {
            var response = session.call(KVGrpc.getPutMethod(), put(key, put.value()));
            return new Response.Written(response.getHeader().getRevision());
        } else if (operation instanceof Operation.Delete) {
            var response = session.call(
                    KVGrpc.getDeleteRangeMethod(),
                    DeleteRangeRequest.newBuilder().setKey(key).build());
            return new Response.Deleted(
                    response.getDeleted() > 0, response.getHeader().getRevision());
        } else if (operation instanceof Operation.CompareAndSet swap) {
            var response = session.call(KVGrpc.getTxnMethod(), transaction(key, swap));
            return new Response.Compared(
                    response.getSucceeded(), response.getHeader().getRevision());
        }
        var response = session.call(
                KVGrpc.getRangeMethod(), RangeRequest.newBuilder().setKey(key).build());
        String value = response.getKvsCount() == 0
                ? null
                : response.getKvs(0).getValue().toStringUtf8();
        return new Response.Found(value, response.getHeader().getRevision());
    }

    private static PutRequest put(ByteString key, String value) {
        return PutRequest.newBuilder().setKey(key).setValue(copyFromUtf8(value)).build();
    }

    private static TxnRequest transaction(ByteString key, Operation.CompareAndSet swap) {
        String expected = swap.expected();
        Compare.Builder compare = expected == null
                ? Compare.newBuilder().setTarget(Compare.CompareTarget.CREATE).setCreateRevision(0)
                : Compare.newBuilder().setTarget(Compare.CompareTarget.VALUE).setValue(copyFromUtf8(expected));
        return TxnRequest.newBuilder()
                .addCompare(compare.setKey(key))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put(key, swap.value())))
                .build();
    }

    @Override
    public long localRevision() throws Retry, InterruptedException {
        return session.call(KVGrpc.getRangeMethod(), serializable("any"))
                .getHeader()
                .getRevision();
    }

    @Override
    public long watch(long revision, Consumer<WatchLog.Event> events, LongConsumer progress)
            throws Retry, InterruptedException {
        try (var stream = session.open(WatchGrpc.getWatchMethod())) {
            stream.send(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(ALL)
                            .setRangeEnd(ALL)
                            .setStartRevision(revision))
                    .build());
            stream.sendBehind(PROGRESS);
            WatchResponse response = stream.receive();
            for (; !response.getCanceled(); response = stream.receive()) {
                response.getEventsList().forEach(event -> events.accept(event(event)));
                if (response.getEventsCount() > 0) {
                    stream.sendBehind(PROGRESS);
                } else if (!response.getCreated()) {
                    progress.accept(response.getHeader().getRevision());
                }
            }
            if (response.getCompactRevision() > 0) {
                return response.getCompactRevision() - 1;
            }
            throw Status.CANCELLED
                    .withDescription("the watch was canceled: " + response.getCancelReason())
                    .asRuntimeException();
        } catch (StatusRuntimeException e) {
            throw session.retry(e);
        }
    }

    static WatchLog.Event event(Event event) {
        String value = event.getType() == Event.EventType.DELETE
                ? null
                : event.getKv().getValue().toStringUtf8();
        return new WatchLog.Event(
                event.getKv().getModRevision(), event.getKv().getKey().toStringUtf8(), value);
    }

    @Override
    public long grant() throws Retry, InterruptedException {
        return grant(TTL_SECONDS);
    }

    private long grant(int seconds) throws Retry, InterruptedException {
        return session.call(
                        LeaseGrpc.getLeaseGrantMethod(),
                        LeaseGrantRequest.newBuilder().setTTL(seconds).build())
                .getID();
    }

    @Override
    public void keepAlive(long lease, Beat renewed) throws Retry, InterruptedException {
        try (var stream = session.open(LeaseGrpc.getLeaseKeepAliveMethod())) {
            while (true) {
                stream.send(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
                if (stream.receive().getTTL() <= 0) {
                    return;
                }
                renewed.run();
            }
        } catch (StatusRuntimeException e) {
            throw session.retry(e);
        }
    }

    @Override
    public OptionalLong secondsLeft(long lease) throws Retry, InterruptedException {
        LeaseTimeToLiveRequest request =
                LeaseTimeToLiveRequest.newBuilder().setID(lease).build();
        return OptionalLong.of(
                session.call(LeaseGrpc.getLeaseTimeToLiveMethod(), request).getTTL());
    }

    /** Each attempt has a new lease: an abandoned Lock call deletes its lease's key at some later time, as in etcd. */
    @Override
    public void lock() throws Retry, InterruptedException {
        lockLease = grant(LOCK_TTL_SECONDS);
        session.call(
                LockGrpc.getLockMethod(),
                LockRequest.newBuilder()
                        .setName(copyFromUtf8("lock"))
                        .setLease(lockLease)
                        .build());
    }

    @Override
    public void unlock() throws Retry, InterruptedException {
        if (lockLease != 0) {
            revoke(lockLease);
            lockLease = 0;
        }
    }

    /** May be repeated. */
    void revoke(long lease) throws Retry, InterruptedException {
        try {
            session.call(
                    LeaseGrpc.getLeaseRevokeMethod(),
                    LeaseRevokeRequest.newBuilder().setID(lease).build());
        } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() != Status.Code.NOT_FOUND) {
                throw e;
            }
        }
    }

    @Override
    public String toString() {
        return session.toString();
    }
}
