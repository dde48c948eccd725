package dev.quoin.benchmark;

import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Sends watched updates in an open loop. A latency counts from the time at which the update was due. */
final class SteadyUpdates implements AutoCloseable {
    private static final long INTERVAL_NANOS = 1_000_000_000L / 300;

    private final Connections connections;
    private final StoreWatch watch;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Histogram latencies = new ConcurrentHistogram(3);
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();

    SteadyUpdates(ServerProcess server, StoreContent content) throws IOException {
        connections = new Connections(server, 2);
        watch = new StoreWatch(connections.channels().get(1), 0);
        // Opens the connection.
        KVGrpc.newBlockingStub(connections.channels().get(0)).put(content.update());
        long begun = System.nanoTime();
        var unused = timer.scheduleAtFixedRate(
                () -> send(content.update(), begun + sent.getAndIncrement() * INTERVAL_NANOS),
                0,
                INTERVAL_NANOS,
                TimeUnit.NANOSECONDS);
    }

    private void send(PutRequest put, long dueNanos) {
        KVGrpc.newStub(connections.channels().get(0)).put(put, new StreamObserver<PutResponse>() {
            @Override
            public void onNext(PutResponse response) {}

            @Override
            public void onError(Throwable failure) {
                failed.incrementAndGet();
                onCompleted();
            }

            @Override
            public void onCompleted() {
                latencies.recordValue(Math.max(0, System.nanoTime() - dueNanos));
            }
        });
    }

    /** Stops sending, waits for the responses, and returns the p99 in milliseconds. It includes the updates that failed. */
    double finish() {
        timer.shutdown();
        Await.until(
                "the responses to the updates", () -> timer.isTerminated() && latencies.getTotalCount() == sent.get());
        if (failed.get() > 0) {
            System.out.println(failed + " of " + sent + " updates failed");
        }
        return latencies.getValueAtPercentile(99) / 1e6;
    }

    @Override
    public void close() {
        timer.shutdown();
        watch.close();
        connections.close();
    }
}
