package dev.quoin.benchmark;

import io.netty.channel.Channel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Many v2 clients wait for one key, are woken by one set, and wait again. Latency is from the set to the event; throughput
 * and CPU time include the requests to wait. Fails if the server has a thread for every tenth waiter or more.
 */
record V2Waits(String name, int waiters, int events) implements Operation {

    private static final int THREADS_ANYWAY = 200;

    @Override
    public Figures run(ServerProcess server) throws IOException, InterruptedException {
        try (V2Connections to = new V2Connections(server)) {
            Waiting waiting = new Waiting();
            List<Channel> channels = new ArrayList<>();
            for (int i = 0; i < waiters; i++) {
                channels.add(to.open(waiting));
            }
            Semaphore written = new Semaphore(0);
            Channel writer = to.open(channel -> written.release());
            double cpuBefore = server.cpuSeconds();
            long begun = System.nanoTime();
            for (int i = 0; i < events; i++) {
                channels.forEach(channel -> V2Connections.send(channel, V2Connections.get("awaited?wait=true")));
                to.await(waiting.registered, waiters);
                if (server.threads() > THREADS_ANYWAY + waiters / 10) {
                    throw new IllegalStateException(server.threads() + " threads for " + waiters + " waiting clients");
                }
                waiting.sentAt = System.nanoTime();
                V2Connections.send(writer, V2Connections.write("PUT", "awaited", "v".repeat(Requests.VALUE_BYTES)));
                to.await(waiting.woken, waiters);
                to.await(written, 1);
            }
            double seconds = (System.nanoTime() - begun) / 1e9;
            return Figures.of((long) events * waiters, seconds, server.cpuSeconds() - cpuBefore, waiting.latencies);
        }
    }

    private static final class Waiting implements V2Connections.Listener {
        final Semaphore registered = new Semaphore(0);
        final Semaphore woken = new Semaphore(0);
        final Histogram latencies = new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(5), 3);
        volatile long sentAt;

        @Override
        public void headers() {
            registered.release();
        }

        @Override
        public void complete(Channel channel) {
            latencies.recordValue(System.nanoTime() - sentAt);
            woken.release();
        }
    }
}
