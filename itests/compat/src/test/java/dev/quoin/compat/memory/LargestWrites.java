package dev.quoin.compat.memory;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** Writers, each on its own connection, that send the largest puts and transactions of the default settings, and retry. */
final class LargestWrites implements AutoCloseable {
    /** With its key and its header, a request is just below 1.5 MiB. */
    private static final int VALUE_BYTES = (3 << 19) - 256;

    private static final int OPERATIONS = 128;
    private static final int OPERATION_BYTES = 32;
    private static final int DEADLINE_SECONDS = 30;
    private static final int RETRY_MILLIS = 2_000;
    private static final ByteString VALUE = randomValue();

    private final List<Thread> threads = new ArrayList<>();
    private final List<Client> clients = new ArrayList<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final AtomicInteger puts = new AtomicInteger();
    private final AtomicInteger transactions = new AtomicInteger();
    private final AtomicInteger failedCalls = new AtomicInteger();
    private final Set<Status.Code> failures = ConcurrentHashMap.newKeySet();

    /** Spreads the writers over the members. */
    LargestWrites(List<Server> members, int writers) {
        for (int i = 0; i < writers; i++) {
            Client client = new Client(members.get(i % members.size()));
            int number = i;
            Thread thread = new Thread(() -> write(client, number), "writer-" + i);
            clients.add(client);
            threads.add(thread);
            thread.start();
        }
    }

    private static ByteString randomValue() {
        byte[] bytes = new byte[VALUE_BYTES];
        new Random(1).nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }

    private void write(Client client, int number) {
        for (int round = number; closed.getCount() > 0; round++) {
            KVGrpc.KVBlockingStub stub = client.keyValues().withDeadlineAfter(DEADLINE_SECONDS, TimeUnit.SECONDS);
            try {
                if (round % 2 == 0) {
                    var unused = stub.put(put("put/" + number, VALUE));
                    puts.incrementAndGet();
                } else {
                    var unused = stub.txn(transaction());
                    transactions.incrementAndGet();
                }
            } catch (StatusRuntimeException e) {
                if (closed.getCount() > 0) {
                    failures.add(e.getStatus().getCode());
                    failedCalls.incrementAndGet();
                    pause();
                }
            }
        }
    }

    private void pause() {
        try {
            var unused = closed.await(RETRY_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static TxnRequest transaction() {
        TxnRequest.Builder transaction = TxnRequest.newBuilder();
        ByteString part = VALUE.substring(0, VALUE_BYTES / OPERATIONS - OPERATION_BYTES);
        for (int i = 0; i < OPERATIONS; i++) {
            transaction.addSuccess(RequestOp.newBuilder().setRequestPut(put("txn/" + i, part)));
        }
        return transaction.build();
    }

    private static PutRequest put(String key, ByteString value) {
        return PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(key))
                .setValue(value)
                .build();
    }

    /** Whether so many puts, and as many transactions, have been acknowledged. */
    boolean haveWritten(int count) {
        return puts.get() >= count && transactions.get() >= count;
    }

    /** Whether so many calls have failed for each writer. */
    boolean haveFailed(int count) {
        return failedCalls.get() >= count * threads.size();
    }

    Set<Status.Code> failures() {
        return Set.copyOf(failures);
    }

    @Override
    public void close() {
        closed.countDown();
        clients.forEach(Client::close);
        for (Thread thread : threads) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
