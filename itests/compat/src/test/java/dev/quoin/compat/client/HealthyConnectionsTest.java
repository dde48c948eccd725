package dev.quoin.compat.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.client.Keys;
import dev.quoin.client.Ownership;
import dev.quoin.client.PrefixCache;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Intermediary;
import dev.quoin.itests.support.Seeded;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.TcpRelay;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Counts the Java client's remedies where they cannot help. {@link CarelessCallersTest} bounds its progress where they can. */
@Tag("long")
final class HealthyConnectionsTest {
    private static final int CLIENTS = Integer.getInteger("clients", 100);
    private static final int OUTAGE_MILLIS = 8_000;
    private static final int SLOW_BITS_PER_SECOND = 1_000_000;
    private static final int LARGE_BYTES = 100_000;

    @TempDir
    Path directory;

    private final AtomicInteger runs = new AtomicInteger();

    /** Closes its resources in reverse order. */
    private static final class Resources implements AutoCloseable {
        private final Deque<AutoCloseable> open = new ArrayDeque<>();

        <T extends AutoCloseable> T add(T resource) {
            open.push(resource);
            return resource;
        }

        @Override
        public void close() {
            for (AutoCloseable resource : open) {
                try {
                    resource.close();
                } catch (Exception e) {
                    throw new AssertionError(e);
                }
            }
        }
    }

    private Cluster cluster(Server.Kind kind, int size) throws IOException {
        return Cluster.of(
                        directory.resolve("run-" + runs.incrementAndGet()),
                        Collections.nCopies(size, kind),
                        Server::alwaysEmbedded)
                .start();
    }

    private static void all(int count, IntFunction<CompletableFuture<?>> call) {
        IntStream.range(0, count).mapToObj(call).toList().forEach(CompletableFuture::join);
    }

    @Seeded(count = 1)
    void burstsLargeMessagesAndSlowLinksCostNoConnectionCacheOrLease(long seed) throws Exception {
        Random random = new Random(seed);
        try (Resources resources = new Resources()) {
            Server member = resources.add(cluster(Server.Kind.QUOIN, 1)).member(0);
            // The first connection leads to the member, and any further one through a relay of its own.
            TcpRelay further = resources.add(new TcpRelay(member.clientPort()));
            AtomicInteger connections = new AtomicInteger();
            TcpRelay link = resources.add(
                    new TcpRelay(() -> connections.getAndIncrement() == 0 ? member.clientPort() : further.port()));
            Client client = resources.add(Client.builder()
                    .endpoints(link.url())
                    .requestTimeout(Duration.ofMinutes(5))
                    .build());
            all(24, i -> client.put("large/" + i, "x".repeat(LARGE_BYTES)));
            List<Status> failures = new CopyOnWriteArrayList<>();
            PrefixCache cache = client.cache("cached/").onFailure(failures::add).start();
            Await.until("the watch", cache::isFollowing);
            Ownership lock = client.mutex("lock").lock();
            RangeRequest large = Keys.rangeOfPrefix(Keys.of("large/"))
                    .setSerializable(random.nextBoolean())
                    .setLimit(16 + random.nextInt(8))
                    .build();
            String upload = "x".repeat((6 + random.nextInt(6)) * LARGE_BYTES);
            int burst = 30_000 + random.nextInt(10_000);
            List<Load> loads = new ArrayList<>(List.of(
                    new Load("a burst", false, () -> all(burst, i -> client.put("burst/" + i, "x".repeat(200)))),
                    new Load("a slow burst", true, () -> all(5_000, i -> client.put("burst/" + i, "x".repeat(300)))),
                    new Load(
                            "a download",
                            true,
                            () -> client.call(KVGrpc.getRangeMethod(), large).join()),
                    new Load(
                            "an upload",
                            true,
                            () -> client.put("upload", upload).join())));
            Collections.shuffle(loads, random);
            for (Load load : loads) {
                link.bandwidth(load.slow() ? SLOW_BITS_PER_SECOND : 0);
                load.calls().run();
                assertThat(failures)
                        .as("why the cache was read again in %s", load.name())
                        .isEmpty();
                assertThat(lock.isHeld())
                        .as("the lease lives after %s", load.name())
                        .isTrue();
            }
            link.bandwidth(0);
            further.cut();
            int before = connections.get();
            client.get("absent").join();
            assertThat(connections).as("the first connection is still in use").hasValue(before);
            System.out.println("connections beside the first, for late renewals: " + (before - 1));
        }
    }

    private record Load(String name, boolean slow, Runnable calls) {}

    /** Clients with a cache and a registration each, and relays that count their connections. */
    private static final class Crowd {
        final AtomicInteger connections = new AtomicInteger();
        final AtomicInteger abandonedStreams = new AtomicInteger();
        final Map<String, Integer> reasons = new ConcurrentHashMap<>();
        final List<PrefixCache> caches = new ArrayList<>();

        Crowd(Resources resources, List<Integer> ports, int size, boolean probes) throws IOException {
            List<String> urls = new ArrayList<>();
            for (int port : ports) {
                urls.add(resources
                        .add(new TcpRelay(() -> {
                            connections.incrementAndGet();
                            return port;
                        }))
                        .url());
            }
            List<Client> clients = new ArrayList<>();
            resources.add(() -> clients.parallelStream().forEach(Client::close));
            for (int i = 0; i < size; i++) {
                Collections.rotate(urls, 1);
                ClientBuilder builder = Client.builder().endpoints(List.copyOf(urls));
                Client client = (probes ? builder : builder.keepAlive(Duration.ZERO, Duration.ZERO, false)).build();
                clients.add(client);
                caches.add(client.cache("settings/").onFailure(this::count).start());
                client.registration("instances/" + probes + i, "")
                        .onFailure(failure -> {})
                        .start()
                        .registered()
                        .join();
            }
            awaitFollowing();
        }

        private void count(Status reason) {
            reasons.merge(reason.getCode().toString(), 1, Integer::sum);
            if ("the member does not answer".equals(reason.getDescription())) {
                abandonedStreams.incrementAndGet();
            }
        }

        void awaitFollowing() {
            Await.until(
                    Await.LIMIT,
                    () -> "the caches follow, after " + reasons,
                    () -> caches.stream().allMatch(PrefixCache::isFollowing));
        }

        /** Returns the new connections and reopened streams since the last call. */
        int remedies(String name) {
            int connected = connections.getAndSet(0);
            int reopened = abandonedStreams.getAndSet(0);
            System.out.println(name + ": " + connected + " new connections, " + reopened
                    + " reopened streams, all failures of caches: " + reasons);
            return connected + reopened;
        }
    }

    @Seeded(count = 1)
    void probesAddLittleToALossOfQuorumByCrashes(long seed) throws Exception {
        Remedies remedies = remediesWithoutAQuorum(seed, true);
        assertThat(remedies.withProbes()).isLessThanOrEqualTo(remedies.without() * 6 / 5);
    }

    /** Without probes there are no remedies here, and so no ratio. A client whose health check is late may try a connection. */
    @Seeded(count = 1)
    void probesAddLittleToALossOfQuorumBySilentMembers(long seed) throws Exception {
        Remedies remedies = remediesWithoutAQuorum(seed, false);
        assertThat(remedies.withProbes()).isLessThanOrEqualTo(remedies.without() + CLIENTS / 20);
    }

    private record Remedies(int withProbes, int without) {}

    /** Both crowds go through the same outage, because its length depends on how fast the members come back. */
    private Remedies remediesWithoutAQuorum(long seed, boolean crash) throws Exception {
        try (Resources resources = new Resources()) {
            Cluster cluster = resources.add(cluster(Server.Kind.ETCD, 3));
            List<Server> lost = new ArrayList<>(cluster.members());
            lost.remove(new Random(seed).nextInt(3));
            List<Integer> ports =
                    cluster.members().stream().map(Server::clientPort).toList();
            Crowd probing = new Crowd(resources, ports, CLIENTS, true);
            Crowd quiet = new Crowd(resources, ports, CLIENTS, false);
            List<Crowd> crowds = List.of(probing, quiet);
            Await.until(
                    "all connections", () -> crowds.stream().allMatch(crowd -> crowd.connections.get() >= 3 * CLIENTS));
            for (Crowd crowd : crowds) {
                var unused = crowd.remedies("the start");
            }
            for (Server member : lost) {
                if (crash) {
                    member.kill();
                } else {
                    member.pause();
                }
            }
            Await.millis(OUTAGE_MILLIS);
            for (Server member : lost) {
                if (crash) {
                    member.launch();
                } else {
                    member.resume();
                }
            }
            cluster.awaitServing();
            Cluster.put(cluster.member(0), "settings/changed", "");
            for (Crowd crowd : crowds) {
                Await.until("the change", () -> crowd.caches.stream().allMatch(cache -> cache.size() == 1));
                crowd.awaitFollowing();
            }
            String fault = crash ? "crashes" : "silent members";
            return new Remedies(probing.remedies(fault + " with probes"), quiet.remedies(fault + " without probes"));
        }
    }

    /** nginx has no health check, and keeps giving a third of the calls to the silent member. */
    @Seeded(count = 1)
    void aBalancerByCallKeepsItsConnectionWhileOneMemberHangs(long seed) throws Exception {
        Random random = new Random(seed);
        try (Resources resources = new Resources()) {
            Cluster cluster = resources.add(cluster(Server.Kind.ETCD, 3));
            cluster.moveLeaderTo(cluster.member(0));
            int port = resources
                    .add(Intermediary.NGINX.start(directory, cluster.members()))
                    .port();
            AtomicInteger connections = new AtomicInteger();
            TcpRelay link = resources.add(new TcpRelay(() -> {
                connections.incrementAndGet();
                return port;
            }));
            Client client = resources.add(Client.builder().endpoints(link.url()).build());
            List<PrefixCache> caches = IntStream.range(0, 3)
                    .mapToObj(i ->
                            client.cache("settings/").onFailure(failure -> {}).start())
                    .toList();
            Await.until("the watches", () -> caches.stream().allMatch(PrefixCache::isFollowing));
            Ownership lock = client.mutex("lock").lock();
            cluster.member(1 + random.nextInt(2)).pause();
            Cluster.put(cluster.member(0), "settings/changed", "");
            long end = System.nanoTime() + Duration.ofSeconds(30).toNanos();
            List<CompletableFuture<?>> reads = new ArrayList<>();
            while (System.nanoTime() - end < 0) {
                reads.add(client.get("absent"));
                Await.millis(50 + random.nextInt(400));
            }
            Await.until("the change", () -> caches.stream().allMatch(cache -> cache.size() == 1));
            long answered = reads.stream()
                    .filter(read -> read.isDone() && !read.isCompletedExceptionally())
                    .count();
            System.out.println(connections + " connections; " + answered + " of " + reads.size() + " reads answered");
            assertThat(lock.isHeld()).as("the lease lives").isTrue();
            // Until a probe has met the silent member, a late renewal may take a second connection.
            assertThat(connections).hasValueLessThanOrEqualTo(3);
            assertThat(answered).isGreaterThan(reads.size() * 3L / 4);
        }
    }
}
