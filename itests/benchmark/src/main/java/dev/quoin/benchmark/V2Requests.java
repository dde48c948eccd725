package dev.quoin.benchmark;

import io.netty.channel.Channel;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** v2 sets or gets in a closed loop, with one request in flight on each connection. */
record V2Requests(String name, int connections, long count, boolean sets) implements Operation {

    private static final int KEYS = 10_000;
    private static final String VALUE = "v".repeat(Requests.VALUE_BYTES);

    @Override
    public Figures run(ServerProcess server) throws IOException, InterruptedException {
        long keys = Math.min(KEYS, count);
        LongFunction<String> set = number -> V2Connections.set("k" + number % keys, VALUE);
        Histogram latencies = new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(5), 3);
        if (!sets) {
            load(server, keys, set, latencies);
            latencies.reset();
        }
        double cpuBefore = server.cpuSeconds();
        double seconds = load(server, count, sets ? set : number -> V2Connections.get("k" + number % keys), latencies);
        return Figures.of(count, seconds, server.cpuSeconds() - cpuBefore, latencies);
    }

    private double load(ServerProcess server, long requests, LongFunction<String> source, Histogram latencies)
            throws InterruptedException {
        try (V2Connections to = new V2Connections(server)) {
            AtomicLong left = new AtomicLong(requests);
            Semaphore ended = new Semaphore(0);
            Map<Channel, Client> clients = new HashMap<>();
            for (int i = 0; i < connections; i++) {
                Client client = new Client(left, source, latencies, ended);
                clients.put(to.open(client), client);
            }
            long begun = System.nanoTime();
            clients.forEach((channel, client) -> channel.eventLoop().execute(() -> client.next(channel)));
            to.await(ended, connections);
            return (System.nanoTime() - begun) / 1e9;
        }
    }

    private static final class Client implements V2Connections.Listener {
        private final AtomicLong left;
        private final LongFunction<String> source;
        private final Histogram latencies;
        private final Semaphore ended;
        private long sentAt;

        Client(AtomicLong left, LongFunction<String> source, Histogram latencies, Semaphore ended) {
            this.left = left;
            this.source = source;
            this.latencies = latencies;
            this.ended = ended;
        }

        void next(Channel channel) {
            long number = left.decrementAndGet();
            if (number < 0) {
                ended.release();
            } else {
                sentAt = System.nanoTime();
                V2Connections.send(channel, source.apply(number));
            }
        }

        @Override
        public void complete(Channel channel) {
            latencies.recordValue(System.nanoTime() - sentAt);
            next(channel);
        }
    }
}
