package dev.quoin.benchmark;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * A closed loop: so many clients on so many connections, each with one request under way, until a number of requests is
 * done. Requests are bytes made beforehand or cheaply, so that the driver takes as little of its core as possible. What a
 * cluster between two leaders refuses is sent again, as etcd's clients do; its latency counts from the first time on, and how
 * many there were is printed.
 */
final class Load {

    private static final long LATENCY_NANOS_MAX = 60_000_000_000L;
    private static final Executor AFTER_A_PAUSE = CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS);

    private final List<ManagedChannel> channels;
    private final int clients;
    private final RequestSource source;
    private final Histogram latencies = new ConcurrentHistogram(LATENCY_NANOS_MAX, 3);
    private final AtomicLong left = new AtomicLong();
    private final AtomicLong repeated = new AtomicLong();
    private volatile @Nullable Status failure;

    /** One request, and the fewest bytes that a right response has. */
    @SuppressWarnings("ArrayRecordComponent") // sent as it is
    record Request(MethodDescriptor<byte[], Integer> method, byte[] message, long responseBytesMin) {}

    /** Makes the requests; any thread. */
    @FunctionalInterface
    interface RequestSource {
        Request next(long number);
    }

    Load(List<ManagedChannel> channels, int clients, RequestSource source) {
        this.channels = channels;
        this.clients = clients;
        this.source = source;
    }

    /** Runs so many requests and returns the seconds that they took. */
    double run(long requests) throws InterruptedException {
        left.set(requests);
        CountDownLatch ended = new CountDownLatch(clients);
        long begun = System.nanoTime();
        for (int i = 0; i < clients; i++) {
            new Client(channels.get(i % channels.size()), ended).next();
        }
        ended.await();
        if (repeated.get() > 0) {
            System.out.println(repeated.getAndSet(0) + " requests were refused as UNAVAILABLE and sent again");
        }
        Status failed = failure;
        if (failed != null) {
            throw new IllegalStateException("a request failed: " + failed);
        }
        return (System.nanoTime() - begun) / 1e9;
    }

    Histogram latencies() {
        return latencies;
    }

    /** One client; its calls come one after the other, on the channel's event loop. */
    private final class Client extends ClientCall.Listener<Integer> {
        private final ManagedChannel channel;
        private final CountDownLatch ended;
        private @Nullable Request request;
        private long sentAt;

        Client(ManagedChannel channel, CountDownLatch ended) {
            this.channel = channel;
            this.ended = ended;
        }

        void next() {
            long number = left.decrementAndGet();
            if (number < 0 || failure != null) {
                ended.countDown();
                return;
            }
            sentAt = System.nanoTime();
            send(source.next(number));
        }

        private void send(Request next) {
            request = next;
            ClientCall<byte[], Integer> call = channel.newCall(next.method(), CallOptions.DEFAULT);
            call.start(this, new Metadata());
            call.request(2);
            call.sendMessage(next.message());
            call.halfClose();
        }

        @Override
        public void onMessage(Integer bytes) {
            if (bytes < Objects.requireNonNull(request).responseBytesMin()) {
                failure = Status.DATA_LOSS.withDescription("a response of only " + bytes + " bytes");
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            long nanos = System.nanoTime() - sentAt;
            Request closed = Objects.requireNonNull(request);
            if (status.getCode() == Status.Code.UNAVAILABLE && nanos < LATENCY_NANOS_MAX) {
                repeated.incrementAndGet();
                AFTER_A_PAUSE.execute(() -> send(closed));
                return;
            }
            latencies.recordValue(Math.min(nanos, LATENCY_NANOS_MAX));
            if (!status.isOk()) {
                failure = status;
            }
            next();
        }
    }
}
