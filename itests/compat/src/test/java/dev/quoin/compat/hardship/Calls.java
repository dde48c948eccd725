package dev.quoin.compat.hardship;

import com.google.protobuf.ByteString;
import dev.quoin.history.Refusals;
import dev.quoin.itests.support.Client;
import dev.quoin.rpc.etcdserverpb.Compare;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** The requests of this package, and what their errors mean to a client. */
final class Calls {

    private static final int ATTEMPTS_MAX = 20;

    private Calls() {}

    static ByteString bytes(String text) {
        return ByteString.copyFromUtf8(text);
    }

    static PutRequest.Builder put(String key, ByteString value) {
        return PutRequest.newBuilder().setKey(bytes(key)).setValue(value);
    }

    /** Puts a key only if it is absent, so that a repeated attempt does not write again. */
    static TxnRequest create(String key, ByteString value) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(bytes(key)).setVersion(0))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put(key, value)))
                .build();
    }

    static RangeRequest.Builder get(String key) {
        return RangeRequest.newBuilder().setKey(bytes(key));
    }

    static RangeRequest list(String prefix) {
        return get(prefix).setRangeEnd(bytes(prefix + "~")).build();
    }

    static WatchRequest watch(String prefix, long firstRevision) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(bytes(prefix))
                        .setRangeEnd(bytes(prefix + "~"))
                        .setStartRevision(firstRevision))
                .build();
    }

    static boolean refused(Status status) {
        return Refusals.notApplied(status.getCode().name(), String.valueOf(status.getDescription()));
    }

    /** etcd reports a proposal that was dropped during an election as UNKNOWN. */
    private static boolean isOutage(Status status) {
        if (String.valueOf(status.getDescription()).contains("timed out reading the request")) {
            // These clients never stall, so repeating the call would hide a fault.
            return false;
        }
        return switch (status.getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, UNKNOWN -> true;
            default -> false;
        };
    }

    /** Repeats a call after an outage or a time-out, as ordinary clients do. They do not repeat a refused one. */
    static <T> T retried(Client client, Supplier<T> call) {
        for (int attempt = 1; ; attempt++) {
            try {
                return call.get();
            } catch (StatusRuntimeException e) {
                if (attempt == ATTEMPTS_MAX || !isOutage(e.getStatus())) {
                    throw e;
                }
                LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
                client.reconnect();
            }
        }
    }

    /** Waits for a task, and throws the status of a failed call as it is. */
    static <T> T result(Future<T> task) {
        try {
            return task.get();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof StatusRuntimeException failedCall) {
                throw failedCall;
            }
            throw new AssertionError(e.getCause());
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    static String describe(Status status) {
        return status.getCode() + " " + status.getDescription();
    }
}
