package dev.quoin.benchmark;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Await;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** One writer for each member of a cluster, and the longest time in which none of them has a put acknowledged. */
final class WritePause implements AutoCloseable {

    private static final PutRequest PUT = PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setValue(ByteString.copyFrom(new byte[Requests.VALUE_BYTES]))
            .build();

    /** Short, so that a writer does not wait for the response of a leader that is gone. */
    private static final long CALL_MILLIS_MAX = 100;

    private static final long RETRY_NANOS = 2_000_000;
    private static final Duration PAUSE_MAX = Duration.ofMinutes(1);

    private final Connections connections;
    private final List<Thread> writers = new ArrayList<>();
    private final AtomicLong lastBegun = new AtomicLong(System.nanoTime());
    private final AtomicLong lastAcknowledged = new AtomicLong(System.nanoTime());
    private final AtomicLong longestNanos = new AtomicLong();
    private volatile boolean closed;

    /** What may interrupt the writes. */
    @FunctionalInterface
    interface Event {
        void run() throws IOException;
    }

    WritePause(ClusterProcesses cluster) throws IOException {
        connections = new Connections(cluster.members(), ClusterProcesses.MEMBERS);
        for (ManagedChannel member : connections.channels()) {
            Thread writer = new Thread(() -> write(member), "writer");
            writer.start();
            writers.add(writer);
        }
    }

    /** The longest pause from the event's beginning until a put that began after its end is acknowledged. */
    double millisDuring(Event event) throws IOException {
        awaitPut();
        longestNanos.set(0);
        event.run();
        awaitPut();
        return longestNanos.get() / 1e6;
    }

    private void awaitPut() {
        long now = System.nanoTime();
        Await.until(PAUSE_MAX, () -> "an acknowledged put", () -> lastBegun.get() - now > 0);
    }

    private void write(ManagedChannel member) {
        while (!closed) {
            long begun = System.nanoTime();
            try {
                KVGrpc.newBlockingStub(member)
                        .withDeadlineAfter(CALL_MILLIS_MAX, TimeUnit.MILLISECONDS)
                        .put(PUT);
                long now = System.nanoTime();
                longestNanos.accumulateAndGet(now - lastAcknowledged.getAndSet(now), Math::max);
                lastBegun.accumulateAndGet(begun, Math::max);
            } catch (StatusRuntimeException e) {
                // The member is down, or knows no leader.
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        Await.until("the writers' end", () -> writers.stream().noneMatch(Thread::isAlive));
        connections.close();
    }
}
