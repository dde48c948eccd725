package dev.quoin.benchmark;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Rewrites a few keys at a steady rate, and puts one byte ten times a second. Compactions keep the store at its size.
 * Nothing is sent twice, and a value is left out while too many are unanswered.
 */
final class PacedWrites implements AutoCloseable {

    /** The time limit of {@code etcdctl}. */
    private static final long CALL_SECONDS_MAX = 5;

    private static final int KEYS = 16;
    private static final int UNANSWERED_MAX = 1_000;
    private static final PutRequest SMALL = PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("small"))
            .setValue(ByteString.copyFromUtf8("x"))
            .build();

    /** A size of values, and the rate at which they are written. */
    record Pace(String name, int valueBytes, long bytesPerSecond) {}

    private final Pace pace;
    private final ByteString value;
    private final List<ServerProcess> members;
    private final Connections connections;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Semaphore unanswered = new Semaphore(UNANSWERED_MAX);
    private final AtomicLong writtenBytes = new AtomicLong();
    private final AtomicLong revision = new AtomicLong();
    private final AtomicLong smallSent = new AtomicLong();
    private final AtomicLong smallEnded = new AtomicLong();
    private final AtomicLong smallAcknowledged = new AtomicLong();
    private final long begun = System.nanoTime();
    private volatile ManagedChannel channel;
    private long due;

    PacedWrites(ClusterProcesses cluster, Pace pace) throws IOException {
        this.pace = pace;
        byte[] bytes = new byte[pace.valueBytes()];
        new SplittableRandom(1).nextBytes(bytes);
        value = ByteString.copyFrom(bytes);
        members = cluster.members();
        ServerProcess leader = cluster.leader();
        connections = new Connections(members, members.size());
        channel = connections.channels().get(members.indexOf(leader));
        every(10, this::putValues);
        every(100, this::putSmall);
        every(5_000, this::compact);
    }

    private void every(long millis, Runnable task) {
        var unused = timer.scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Sends the later requests to another member, and waits for the small puts that the former one has. */
    void through(ServerProcess member) {
        channel = connections.channels().get(members.indexOf(member));
        channel.resetConnectBackoff();
        long sent = smallSent.get();
        Await.until("the responses of the former member", () -> smallEnded.get() >= sent);
    }

    private void putValues() {
        for (long all = (long) (seconds() * pace.bytesPerSecond() / pace.valueBytes()); due < all; due++) {
            if (unanswered.tryAcquire()) {
                PutRequest put = PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("paced" + due % KEYS))
                        .setValue(value)
                        .build();
                stub().put(put, new Outcome<>(done -> writtenBytes.addAndGet(value.size()), unanswered::release));
            }
        }
    }

    private void putSmall() {
        smallSent.incrementAndGet();
        stub().put(SMALL, new Outcome<>(this::acknowledged, smallEnded::incrementAndGet));
    }

    private void acknowledged(PutResponse response) {
        smallAcknowledged.incrementAndGet();
        revision.set(response.getHeader().getRevision());
    }

    private void compact() {
        stub().compact(
                        CompactionRequest.newBuilder()
                                .setRevision(revision.get())
                                .build(),
                        new Outcome<>(done -> {}, () -> {}));
    }

    private KVGrpc.KVStub stub() {
        return KVGrpc.newStub(channel).withWaitForReady().withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
    }

    private double seconds() {
        return (System.nanoTime() - begun) / 1e9;
    }

    /** The bytes of the values that were acknowledged. */
    long writtenBytes() {
        return writtenBytes.get();
    }

    double megabytesPerSecond() {
        return writtenBytes() / 1e6 / seconds();
    }

    /** Stops sending, and returns how many small puts failed, how many were sent, and the rate of the values in MB/s. */
    double[] finish() {
        double rate = megabytesPerSecond();
        timer.shutdown();
        Await.until("the last responses", () -> timer.isTerminated() && smallEnded.get() == smallSent.get());
        return new double[] {smallSent.doubleValue() - smallAcknowledged.get(), smallSent.doubleValue(), rate};
    }

    @Override
    public void close() {
        timer.shutdown();
        connections.close();
    }

    private record Outcome<T>(Consumer<T> answered, Runnable ended) implements StreamObserver<T> {
        @Override
        public void onNext(T response) {
            answered.accept(response);
        }

        @Override
        public void onError(Throwable failure) {
            ended.run();
        }

        @Override
        public void onCompleted() {
            ended.run();
        }
    }
}
