package dev.quoin.compat.swap;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** So many puts and so many reads in a second, whether or not the ones before were answered. Knows what was acknowledged. */
final class PacedLoad implements AutoCloseable {

    /** Few enough for a server to answer them all within the time that it gives a request. */
    private static final int UNANSWERED_MAX = 4_000;

    private static final long PATIENCE_SECONDS = 60;

    private final Keys keys;
    private final KVGrpc.KVStub stub;
    private final long lease;
    private final long everyNanos;
    private final Random random;
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final Semaphore unanswered = new Semaphore(UNANSWERED_MAX);
    private final AtomicLong puts = new AtomicLong();

    private final Thread thread;
    private volatile boolean stopping;

    /**
     * @param perSecond puts in a second, and reads
     * @param lease of every tenth put; 0 for none
     */
    PacedLoad(Client client, Keys keys, int perSecond, long lease, long seed) {
        this.keys = keys;
        // On the connection's own thread: another one for each answer would cost the servers a tenth of the processors.
        this.stub = KVGrpc.newStub(client.keyValues().getChannel()).withExecutor(Runnable::run);
        this.lease = lease;
        this.everyNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
        this.random = new Random(seed);
        this.thread = new Thread(this::run, "paced-load");
        thread.start();
    }

    private void run() {
        long due = System.nanoTime();
        while (isDue(due)) {
            put(random.nextInt(keys.count()));
            read(random.nextInt(keys.count()));
            due += everyNanos;
        }
    }

    /** Waits until {@code due}; false if the load is closed first. */
    private boolean isDue(long due) {
        while (!stopping && System.nanoTime() - due < 0) {
            LockSupport.parkNanos(due - System.nanoTime());
        }
        return !stopping;
    }

    private void put(int key) {
        PutRequest request = PutRequest.newBuilder()
                .setKey(keys.name(key))
                .setValue(keys.value(key, random))
                .setLease(puts.get() % 10 == 0 ? lease : 0)
                .build();
        unanswered.acquireUninterruptibly();
        stub.put(request, new ResponseObserver<PutResponse>(response -> {
            keys.acknowledged(key, response.getHeader().getRevision());
            puts.incrementAndGet();
        }));
    }

    private void read(int key) {
        long atLeast = keys.acknowledgedRevision(key);
        unanswered.acquireUninterruptibly();
        stub.range(
                RangeRequest.newBuilder().setKey(keys.name(key)).build(),
                new ResponseObserver<RangeResponse>(response -> {
                    if (response.getKvsCount() != 1 || response.getKvs(0).getModRevision() < atLeast) {
                        failures.add("read of " + keys.name(key).toStringUtf8() + " before revision " + atLeast);
                    }
                }));
    }

    long puts() {
        return puts.get();
    }

    /** Waits until so many more puts are acknowledged, or a request has failed. */
    void awaitPuts(int count) {
        long target = puts.get() + count;
        Await.until(count + " puts", () -> puts.get() >= target || !failures.isEmpty());
    }

    /** What failed, the first few. */
    List<String> failures() {
        return failures.stream().limit(5).toList();
    }

    /** Ends, once everything was answered one way or the other. */
    @Override
    public void close() {
        stopping = true;
        LockSupport.unpark(thread);
        try {
            thread.join();
            if (!unanswered.tryAcquire(UNANSWERED_MAX, PATIENCE_SECONDS, TimeUnit.SECONDS)) {
                failures.add("requests that are never answered");
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private final class ResponseObserver<T> implements StreamObserver<T> {

        private final Consumer<T> checked;

        ResponseObserver(Consumer<T> checked) {
            this.checked = checked;
        }

        @Override
        public void onNext(T response) {
            checked.accept(response);
        }

        @Override
        public void onError(Throwable problem) {
            Throwable cause = problem.getCause();
            failures.add(cause == null ? problem.toString() : problem + ", caused by " + cause);
            unanswered.release();
        }

        @Override
        public void onCompleted() {
            unanswered.release();
        }
    }
}
