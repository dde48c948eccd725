package dev.quoin.itests.operations;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Writers;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Clients that put one new key after the other, each with the ordinary retry: what was UNAVAILABLE is tried again, at the
 * next member where there are several. Whatever else they are told is noted.
 */
final class Load implements AutoCloseable {
    private static final String PREFIX = "load/v";
    private static final ByteString FILLING = ByteString.copyFromUtf8("x".repeat(256));
    private static final int FILLED_AT_ONCE = 100;
    private static final int WRITERS = 4;
    /** Between two requests of a writer. It leaves the processors to the member. */
    private static final long PAUSE_NANOS = 20_000_000;

    private static final int DEADLINE_SECONDS = 20;

    private final List<ManagedChannel> channels = new ArrayList<>();
    /** For each writer, how often it has moved on to the next member. */
    private final int[] moves = new int[WRITERS];

    private final Set<String> errors = ConcurrentHashMap.newKeySet();
    private final Set<String> unavailable = ConcurrentHashMap.newKeySet();
    private final Writers<String> writers;
    private volatile boolean closed;

    Load(Server... members) {
        for (Server member : members) {
            channels.add(NettyChannelBuilder.forAddress("127.0.0.1", member.clientPort())
                    .usePlaintext()
                    .build());
        }
        writers = new Writers<>(PREFIX, WRITERS, Duration.ofNanos(PAUSE_NANOS), this::write);
    }

    private String write(int writer, String key) throws IOException {
        String value = key.substring(key.indexOf('/') + 1);
        Status status = putAt(writer + moves[writer], key, value);
        while (!closed && status.getCode() == Status.Code.UNAVAILABLE) {
            unavailable.add(String.valueOf(status.getDescription()));
            LockSupport.parkNanos(PAUSE_NANOS);
            moves[writer]++;
            status = putAt(writer + moves[writer], key, value);
        }
        if (status.isOk()) {
            return value;
        }
        if (!closed) {
            errors.add(status.toString());
        }
        throw new IOException(status.toString());
    }

    private Status putAt(int member, String key, String value) {
        return put(channels.get(member % channels.size()), key, value);
    }

    static Status put(ManagedChannel channel, String key, String value) {
        try {
            KVGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .setValue(ByteString.copyFromUtf8(value))
                            .build());
            return Status.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus();
        }
    }

    /** Puts so many more keys before anything else is done. */
    void fill(int keys) {
        for (int first = 0; first < keys; first += FILLED_AT_ONCE) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = first; i < Math.min(keys, first + FILLED_AT_ONCE); i++) {
                txn.addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("filled/" + i))
                                .setValue(FILLING)));
            }
            TxnResponse unused =
                    answered(() -> KVGrpc.newBlockingStub(channels.get(0)).txn(txn.build()));
        }
    }

    /** Asks until the answer is another than UNAVAILABLE, as it is between two leaders and while a port is closed. */
    static <T> T answered(Supplier<T> request) {
        long begun = System.nanoTime();
        while (true) {
            try {
                return request.get();
            } catch (StatusRuntimeException e) {
                boolean away = e.getStatus().getCode() == Status.Code.UNAVAILABLE;
                if (!away || System.nanoTime() - begun > Await.LIMIT.toNanos()) {
                    throw e;
                }
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** One put, without retry. */
    Status put() {
        return put(channels.get(0), "single", "value");
    }

    /** Waits until so many more writes are acknowledged than at the time of the call. */
    void awaitMore(int count) {
        int target = writers.acknowledged().size() + count;
        Await.until(
                Await.LIMIT,
                () -> "more writes; errors: " + errors + ", unavailable: " + unavailable,
                () -> writers.hasAcknowledged(target));
    }

    /** What was neither acknowledged nor UNAVAILABLE, each once. */
    Set<String> errors() {
        return errors;
    }

    /** What clients were told with UNAVAILABLE, each once. */
    Set<String> unavailable() {
        return unavailable;
    }

    /** Ends the writers, and returns what was acknowledged. */
    Map<String, String> finish() {
        closed = true;
        writers.finish();
        return writers.acknowledged();
    }

    /** Every key of the load that a member has, with its value, read by consensus. */
    Map<String, String> stored(int member) {
        RangeRequest all = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(PREFIX))
                .setRangeEnd(ByteString.copyFromUtf8("load/w"))
                .build();
        RangeResponse response = answered(() -> KVGrpc.newBlockingStub(channels.get(member))
                .withWaitForReady() // its port may have been closed a moment ago
                .withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS)
                .withMaxInboundMessageSize(Integer.MAX_VALUE)
                .range(all));
        Map<String, String> found = new TreeMap<>();
        response.getKvsList()
                .forEach(kv ->
                        found.put(kv.getKey().toStringUtf8(), kv.getValue().toStringUtf8()));
        return found;
    }

    @Override
    public void close() {
        finish();
        channels.forEach(ManagedChannel::shutdownNow);
    }
}
