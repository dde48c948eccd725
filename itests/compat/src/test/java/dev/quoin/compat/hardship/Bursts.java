package dev.quoin.compat.hardship;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Many requests at once on one connection. Each burst throws the status of the first request that is not served. */
final class Bursts {

    private static final int LARGE_BYTES = 1_000_000;
    private static final int TRANSACTIONS = 6;
    private static final int PUTS_IN_TRANSACTION = 128;
    private static final int SMALL_BYTES = 11_000;
    private static final int LISTS = 8;
    private static final int LISTED_KEYS = 12;
    private static final int READS = 300;
    private static final int READ_BYTES = 200_000;
    private static final int THREADS_MAX = 100;

    /** More than HAProxy and nginx allow a connection by default. */
    private static final int WATCH_STREAMS = 200;

    private Bursts() {}

    /** Random, so that no compression makes it small. */
    static ByteString value(int size) {
        byte[] bytes = new byte[size];
        new Random(size).nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    static void puts(int port, int count) {
        ByteString value = value(LARGE_BYTES);
        writeAtOnce(
                port,
                count,
                "put",
                TxnRequest.newBuilder()
                        .addSuccess(RequestOp.newBuilder().setRequestPut(Calls.put("large", value)))
                        .build());
    }

    /** With the previous values, each response is as large as its request. */
    static void transactions(int port, boolean previousValues) {
        ByteString value = value(SMALL_BYTES);
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = 0; i < PUTS_IN_TRANSACTION - 1; i++) {
            txn.addSuccess(RequestOp.newBuilder()
                    .setRequestPut(Calls.put("small/" + i, value).setPrevKv(previousValues)));
        }
        writeAtOnce(port, TRANSACTIONS, "transaction", txn.build());
    }

    /**
     * Each write also creates a key of its own, whose value shows which attempt took effect. Only one can: on a slow machine, the
     * attempts that time out and are applied would fill the quota.
     */
    private static void writeAtOnce(int port, int count, String name, TxnRequest txn) {
        AtomicInteger attempts = new AtomicInteger();
        try (Client client = new Client(port)) {
            String prefix = name + "/" + Calls.retried(client, client::revision) + "/";
            inParallel(
                    count,
                    index -> Calls.retried(client, () -> {
                        String mark = prefix + index;
                        ByteString attempt = Calls.bytes(Integer.toString(attempts.incrementAndGet()));
                        try {
                            return patient(client)
                                    .txn(txn.toBuilder()
                                            .mergeFrom(Calls.create(mark, attempt))
                                            .build())
                                    .getSucceeded();
                        } catch (StatusRuntimeException e) {
                            if (Calls.refused(e.getStatus())) {
                                assertThat(patient(client)
                                                .range(Calls.get(mark).build())
                                                .getKvsList())
                                        .as("writes that took effect, and were refused with %s", e.getStatus())
                                        .noneMatch(pair -> pair.getValue().equals(attempt));
                            }
                            throw e;
                        }
                    }));
        }
    }

    static void lists(int port) {
        ByteString value = value(LARGE_BYTES);
        try (Client client = new Client(port)) {
            for (int i = 0; i < LISTED_KEYS; i++) {
                TxnRequest create = Calls.create("listed/" + i, value);
                Calls.retried(client, () -> patient(client).txn(create));
            }
            inParallel(
                    LISTS,
                    index -> assertThat(
                                    Calls.retried(client, () -> patient(client).range(Calls.list("listed/")))
                                            .getKvsList())
                            .hasSize(LISTED_KEYS)
                            .allMatch(pair -> pair.getValue().equals(value)));
        }
    }

    /** Many responses end while others fill the connection, which a load balancer must not take for an error. */
    static void reads(int port) {
        ByteString value = value(READ_BYTES);
        PutRequest put = Calls.put("read", value).build();
        RangeRequest get = Calls.get("read").build();
        try (Client client = new Client(port)) {
            Calls.retried(client, () -> patient(client).put(put));
            inParallel(READS, index -> {
                var response = Calls.retried(client, () -> patient(client).range(get));
                assertThat(response.getKvsList()).singleElement().matches(pair -> value.equals(pair.getValue()));
            });
        }
    }

    /** Each watcher has a stream of its own, and must see one put. */
    static void watchers(int port) {
        EventCounter observer = new EventCounter();
        try (Client client = new Client(port)) {
            long first = Calls.retried(client, client::revision) + 1;
            String key = "watched/" + first;
            for (int i = 0; i < WATCH_STREAMS; i++) {
                client.watches().watch(observer).onNext(Calls.watch(key, first));
            }
            TxnRequest create = Calls.create(key, ByteString.EMPTY);
            Calls.retried(client, () -> patient(client).txn(create));
            observer.await(WATCH_STREAMS);
        }
    }

    private static KVGrpc.KVBlockingStub patient(Client client) {
        return client.keyValues().withDeadlineAfter(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    @FunctionalInterface
    interface Task {
        void run(int index) throws IOException;
    }

    /** Runs a task for each index below {@code count}, and throws the first failure. */
    static void inParallel(int count, Task task) {
        ExecutorService threads = Executors.newFixedThreadPool(Math.min(count, THREADS_MAX));
        try {
            List<Future<?>> calls = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                int index = i;
                calls.add(threads.submit(() -> {
                    task.run(index);
                    return index;
                }));
            }
            calls.forEach(Calls::result);
        } finally {
            threads.shutdownNow();
        }
    }
}
