package dev.quoin.endpoint;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The endpoint's event loops, and a small pool for blocking DNS lookups. grpc's shared threads are not used, because
 * they would outlive the framework.
 *
 * <p>Each kind of listener has its own loops. Raft's heartbeats leave through the peer listener, and a burst of client
 * requests or TLS handshakes can keep a loop busy for longer than an election timeout or a liveness probe.
 */
final class EventLoops implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EventLoops.class);
    private static final int PEER_LOOPS_MAX = 4;
    private static final int LOOKUP_THREADS = 2;
    private static final int LOOKUPS_WAITING_MAX = 64;
    private static final int CLOSE_SECONDS_MAX = 2;

    private final EventLoopGroup client;
    private final EventLoopGroup peer;
    private final EventLoopGroup metrics;
    private final ThreadPoolExecutor lookups;

    private EventLoops(int processors, ThreadPoolExecutor lookups) {
        this.client = group("endpoint", processors);
        this.peer = group("endpoint-peer", Math.min(PEER_LOOPS_MAX, (processors + 1) / 2));
        this.metrics = group("endpoint-metrics", 1);
        this.lookups = lookups;
    }

    static EventLoops start() {
        ThreadPoolExecutor lookups = new ThreadPoolExecutor(
                LOOKUP_THREADS,
                LOOKUP_THREADS,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(LOOKUPS_WAITING_MAX),
                new DefaultThreadFactory("endpoint-lookup", true));
        lookups.allowCoreThreadTimeOut(true);
        return new EventLoops(Runtime.getRuntime().availableProcessors(), lookups);
    }

    private static EventLoopGroup group(String name, int threads) {
        return new MultiThreadIoEventLoopGroup(
                threads, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
    }

    EventLoopGroup client() {
        return client;
    }

    EventLoopGroup peer() {
        return peer;
    }

    EventLoopGroup metrics() {
        return metrics;
    }

    /** Completes when each loop of the client and peer ports has read its connections once more, or when the loops are closed. */
    CompletableFuture<Void> whenRead() {
        return CompletableFuture.allOf(Stream.of(client, peer)
                .flatMap(group -> StreamSupport.stream(group.spliterator(), false))
                .map(EventLoops::afterNextRead)
                .toArray(CompletableFuture<?>[]::new));
    }

    /** A loop reads its connections between two rounds of tasks, and a task that one of them schedules runs in a later round. */
    private static CompletableFuture<Void> afterNextRead(EventExecutor loop) {
        CompletableFuture<Void> read = new CompletableFuture<>();
        try {
            // The listener also hears of a task that is cancelled because the loop closes.
            loop.execute(
                    () -> loop.schedule(() -> {}, 0, TimeUnit.NANOSECONDS).addListener(ran -> read.complete(null)));
        } catch (RejectedExecutionException closed) {
            read.complete(null);
        }
        return read;
    }

    /** The pool for DNS lookups. It rejects a task when its queue is full. */
    ThreadPoolExecutor lookups() {
        return lookups;
    }

    /** Closes every connection and waits until the threads have ended. */
    @Override
    public void close() {
        lookups.shutdownNow();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CLOSE_SECONDS_MAX);
        var endings = Stream.of(client, peer, metrics)
                .map(group -> group.shutdownGracefully(0, 1, TimeUnit.SECONDS))
                .toList();
        boolean ended = endings.stream()
                .allMatch(ending -> ending.awaitUninterruptibly(deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
        if (!ended) {
            LOG.warn("event loops have not ended within {} s", CLOSE_SECONDS_MAX);
        }
    }
}
