package dev.quoin.benchmark;

import dev.quoin.benchmark.WideTable.Row;
import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.WatchOption;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.function.IntFunction;

/** The rows of {@code --wide} that compare the Java client with jetcd. Both call one member, and the CPU time is the client's. */
final class ClientRows {
    private static final int IN_FLIGHT = 100;
    private static final Row PUT = new Row("Java client: put", Requests.VALUE_BYTES, "bytes");
    private static final Row GET = new Row("Java client: get", Requests.VALUE_BYTES, "bytes");
    private static final Row LONE_GET = new Row("Java client: one get at a time", Requests.VALUE_BYTES, "bytes");
    private static final Row LIST = new Row("Java client: list", 100, "keys");
    private static final Row WATCH = new Row("Java client: old events", 2_000, "events");
    private static final List<Row> ROWS = List.of(PUT, GET, LONE_GET, LIST, WATCH);

    private final Options options;

    /** What the rows ask of either client. */
    private interface Calls {
        CompletableFuture<?> put(String key, String value);

        CompletableFuture<?> get(String key);

        CompletableFuture<?> list(String prefix);

        /** Watches a prefix from a revision on, tells how many events each response has, and returns what ends that. */
        Runnable watch(String prefix, long revision, IntConsumer events);
    }

    private ClientRows(Options options) {
        this.options = options;
    }

    static boolean areWanted(Options options) {
        return ROWS.stream().map(Row::name).anyMatch(options::wants);
    }

    static void run(WideRows rows, Options options, ServerProcess member) throws IOException, InterruptedException {
        String url = member.server().endpoint();
        ClientRows loads = new ClientRows(options);
        try (Client client = Client.builder().endpoints(url).build();
                var other = io.etcd.jetcd.Client.builder().endpoints(url).build()) {
            Calls ours = new Ours(client);
            Calls jetcd = new Jetcd(other);
            for (Row row :
                    ROWS.stream().filter(each -> options.wants(each.name())).toList()) {
                for (int size : List.of(row.small(), row.large())) {
                    Workload load = loads.prepare(row, size, client);
                    if (size == row.small()) {
                        rows.warmUpClient(() -> load.run(jetcd));
                        rows.warmUpClient(() -> load.run(ours));
                    }
                    rows.measure(row, size, () -> load.run(jetcd), () -> load.run(ours));
                }
            }
        }
    }

    @FunctionalInterface
    private interface Workload {
        Figures run(Calls calls) throws IOException, InterruptedException;
    }

    private Workload prepare(Row row, int size, Client client) throws IOException, InterruptedException {
        String prefix = row.name() + "/" + size + "/";
        boolean isValueSize = row.unit().equals("bytes");
        String value = "v".repeat(isValueSize ? size : Requests.VALUE_BYTES);
        int keys = isValueSize ? 1 : options.width(size);
        long firstRevision = client.put("before", "").join().getHeader().getRevision();
        repeat(keys, IN_FLIGHT, i -> client.put(prefix + i, value));
        if (row.equals(WATCH)) {
            return calls -> oldEvents(calls, prefix, firstRevision, keys);
        }
        if (row.equals(LIST)) {
            return calls -> repeat(options.scaled(300_000 / size), 4, _ -> calls.list(prefix));
        }
        if (row.equals(PUT)) {
            return calls -> repeat(options.scaled(10_000), IN_FLIGHT, i -> calls.put(prefix + i, value));
        }
        boolean isLone = row.equals(LONE_GET);
        return calls ->
                repeat(options.scaled(isLone ? 2_500 : 12_000), isLone ? 1 : IN_FLIGHT, _ -> calls.get(prefix + 0));
    }

    private static Figures repeat(long count, int inFlight, IntFunction<CompletableFuture<?>> call)
            throws IOException, InterruptedException {
        Semaphore free = new Semaphore(inFlight);
        CompletableFuture<?>[] calls = new CompletableFuture<?>[(int) count];
        double cpuBefore = ProcessCpu.ofDriver().ownSeconds();
        long begun = System.nanoTime();
        for (int i = 0; i < count; i++) {
            free.acquire();
            calls[i] = call.apply(i).whenComplete((_, _) -> free.release()).thenRun(() -> {});
        }
        CompletableFuture.allOf(calls).join();
        return Figures.of(
                count, (System.nanoTime() - begun) / 1e9, ProcessCpu.ofDriver().ownSeconds() - cpuBefore);
    }

    private Figures oldEvents(Calls calls, String prefix, long revision, int events)
            throws IOException, InterruptedException {
        long watches = options.scaled(200_000 / events);
        double cpuBefore = ProcessCpu.ofDriver().ownSeconds();
        long begun = System.nanoTime();
        for (long i = 0; i < watches; i++) {
            Semaphore arrived = new Semaphore(0);
            Runnable end = calls.watch(prefix, revision, arrived::release);
            if (!arrived.tryAcquire(events, ServerProcess.STEP_LIMIT.toSeconds(), TimeUnit.SECONDS)) {
                throw new IOException("only " + arrived.availablePermits() + " of " + events + " events arrived");
            }
            end.run();
        }
        return Figures.of(
                watches * events,
                (System.nanoTime() - begun) / 1e9,
                ProcessCpu.ofDriver().ownSeconds() - cpuBefore);
    }

    private record Ours(Client client) implements Calls {
        @Override
        public CompletableFuture<?> put(String key, String value) {
            return client.put(key, value);
        }

        @Override
        public CompletableFuture<?> get(String key) {
            return client.get(key);
        }

        @Override
        public CompletableFuture<?> list(String prefix) {
            return client.range(Keys.rangeOfPrefix(Keys.of(prefix)).build());
        }

        @Override
        public Runnable watch(String prefix, long revision, IntConsumer events) {
            WatchCreateRequest request = WatchCreateRequest.newBuilder()
                    .setKey(Keys.of(prefix))
                    .setRangeEnd(Keys.prefixEnd(Keys.of(prefix)))
                    .setStartRevision(revision)
                    .build();
            return client.watch(request, response -> events.accept(response.getEventsCount()))::close;
        }
    }

    private record Jetcd(io.etcd.jetcd.Client client) implements Calls {
        @Override
        public CompletableFuture<?> put(String key, String value) {
            return client.getKVClient().put(bytes(key), bytes(value));
        }

        @Override
        public CompletableFuture<?> get(String key) {
            return client.getKVClient().get(bytes(key));
        }

        @Override
        public CompletableFuture<?> list(String prefix) {
            return client.getKVClient()
                    .get(bytes(prefix), GetOption.builder().isPrefix(true).build());
        }

        @Override
        public Runnable watch(String prefix, long revision, IntConsumer events) {
            WatchOption option =
                    WatchOption.builder().isPrefix(true).withRevision(revision).build();
            return client.getWatchClient()
                    .watch(
                            bytes(prefix),
                            option,
                            response -> events.accept(response.getEvents().size()))::close;
        }

        private static ByteSequence bytes(String text) {
            return ByteSequence.from(text, StandardCharsets.UTF_8);
        }
    }
}
