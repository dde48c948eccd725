package dev.quoin.benchmark;

import io.netty.channel.Channel;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * HTTP/1.1 requests in a closed loop, with one in flight on each connection.
 *
 * @param preparation what writes the keys that the requests read, or null
 */
record HttpRequests(
        String name,
        int connections,
        long count,
        LongFunction<String> source,
        @Nullable LongFunction<String> preparation)
        implements Operation {

    private static final int KEYS = 1_000;

    /** The requests of v2 and of the JSON gateway. */
    enum Kind {
        V2_SET,
        V2_APPEND,
        V2_GET,
        JSON_PUT,
        JSON_GET
    }

    static HttpRequests of(String name, Kind kind, int valueBytes, int connections, long count) {
        long keys = Math.min(KEYS, count);
        String value = "v".repeat(valueBytes);
        String field = valueField(value);
        LongFunction<String> set = number -> V2Connections.write("PUT", "k" + number % keys, value);
        LongFunction<String> put = number -> json("put", number % keys, field);
        LongFunction<String> source =
                switch (kind) {
                    case V2_SET -> set;
                    case V2_APPEND -> _ -> V2Connections.write("POST", "queue", value);
                    case V2_GET -> number -> V2Connections.get("k" + number % keys);
                    case JSON_PUT -> put;
                    case JSON_GET -> number -> json("range", number % keys, "");
                };
        return new HttpRequests(
                name, connections, count, source, kind == Kind.V2_GET ? set : kind == Kind.JSON_GET ? put : null);
    }

    static String jsonPut(long key, String value) {
        return json("put", key, valueField(value));
    }

    private static String valueField(String value) {
        return ",\"value\":\"" + base64(value) + "\"";
    }

    static String json(String method, long key, String fields) {
        String body = "{\"key\":\"" + base64("json/" + key) + "\"" + fields + "}";
        return "POST /v3/kv/" + method + " HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: " + body.length() + "\r\n\r\n"
                + body;
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.US_ASCII));
    }

    @Override
    public Figures run(ServerProcess server) throws IOException, InterruptedException {
        Histogram latencies = new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(5), 3);
        if (preparation != null) {
            load(server, Math.min(KEYS, count), preparation, latencies);
            latencies.reset();
        }
        double cpuBefore = server.cpuSeconds();
        double seconds = load(server, count, source, latencies);
        return Figures.of(count, seconds, server.settledCpuSeconds() - cpuBefore, latencies);
    }

    /** Sends the requests without measuring them. */
    void send(ServerProcess server) throws InterruptedException {
        load(server, count, source, new ConcurrentHistogram(3));
    }

    private double load(ServerProcess server, long requests, LongFunction<String> from, Histogram latencies)
            throws InterruptedException {
        try (V2Connections to = new V2Connections(server)) {
            AtomicLong left = new AtomicLong(requests);
            Semaphore ended = new Semaphore(0);
            Map<Channel, Client> clients = new HashMap<>();
            for (int i = 0; i < connections; i++) {
                Client client = new Client(left, from, latencies, ended);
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
