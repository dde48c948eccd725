package dev.quoin.compat.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.client.Client;
import dev.quoin.client.ClientBuilder;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Seeded;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.StallRelay;
import dev.quoin.itests.support.TcpRelay;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.TempDir;

/**
 * The Java client's callers give up, ask again, block, throw and end, while relays stall, cut and lose replies, and members
 * restart. The seed chooses what happens, but not the order of the threads.
 *
 * <p>The long runs add tokens that expire, one address for all members, and members that stay stalled until the
 * {@link ProgressChecks} have passed.
 */
final class CarelessCallersTest {
    private static final int FAULTS = 8;
    private static final int RESTART_AT = 3;

    /** With {@code -Drecipes=false} the test also runs on the client of an earlier release. */
    private static final boolean RECIPES = Boolean.parseBoolean(System.getProperty("recipes", "true"));

    @TempDir
    Path directory;

    private final List<TcpRelay> relays = new ArrayList<>();
    private final List<StallRelay> disks = new ArrayList<>();
    private final AtomicInteger nextMember = new AtomicInteger();
    private TcpRelay balancer;
    private Cluster cluster;
    private boolean progress;

    @AfterEach
    void stop() throws IOException {
        for (TcpRelay relay : relays) {
            relay.close();
        }
        disks.forEach(StallRelay::close);
        if (balancer != null) {
            balancer.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Seeded(count = 1)
    void onEtcd(long seed) throws Exception {
        run(seed);
    }

    @Seeded(count = 1)
    @Tag("long")
    void progressOnQuoin(long seed) throws Exception {
        run(seed);
    }

    @Seeded(count = 1)
    @Tag("long")
    void progressOnEtcd(long seed) throws Exception {
        run(seed);
    }

    /** The cluster serves all seeds, so its start does not count towards the time limit of the first. */
    @BeforeEach
    void start(TestInfo test) throws IOException {
        String name = test.getTestMethod().orElseThrow().getName();
        Server.Kind kind = name.endsWith("Quoin") ? Server.Kind.QUOIN : Server.Kind.ETCD;
        progress = name.startsWith("progress");
        Path key = Files.writeString(
                directory.resolve("jwt.key"), UUID.randomUUID().toString());
        String[] flags = progress
                ? new String[] {"--bcrypt-cost=4", "--auth-token=jwt,sign-method=HS256,ttl=4s,priv-key=" + key}
                : new String[0];
        cluster = Cluster.of(
                        directory,
                        Collections.nCopies(3, kind),
                        member -> member.alwaysEmbedded().flags(flags))
                .start();
        for (Server member : cluster.members()) {
            int port = member.clientPort();
            if (progress) {
                StallRelay disk = new StallRelay(port);
                disks.add(disk);
                port = disk.port();
            }
            relays.add(new TcpRelay(port));
        }
        // It has no health checks.
        balancer =
                new TcpRelay(() -> relays.get(nextMember.getAndIncrement() % 3).port());
        if (progress) {
            for (String command : List.of("user add root:secret", "user grant-role root root", "auth enable")) {
                cluster.etcdctl(cluster.member(0), command.split(" "));
            }
            try (Client anonymous =
                    Client.builder().endpoints(cluster.member(0).endpoint()).build()) {
                assertThatThrownBy(anonymous.get("key")::join).hasMessageContaining("user name is empty");
            }
        }
    }

    private ClientBuilder builder() {
        return progress ? Client.builder().credentials("root", "secret") : Client.builder();
    }

    private void run(long seed) throws Exception {
        ExecutorService fewThreads = Executors.newFixedThreadPool(2);
        try (Mischief mischief = new Mischief(seed);
                Client direct =
                        builder().endpoints(cluster.endpoints().split(",")).build();
                Client anywhere = builder()
                        .endpoints(relays.stream().map(TcpRelay::url).toList())
                        .build();
                Client narrow = (progress ? builder().endpoints(balancer.url()) : throughOneRelay(mischief))
                        .executor(fewThreads)
                        .build()) {
            relays.forEach(relay -> relay.roundTrip(Duration.ofMillis(mischief.oneIn(3) ? 20 : 0)));
            List<BasicCallers> basic = Stream.of(anywhere, narrow)
                    .map(client -> new BasicCallers(mischief, client, direct))
                    .toList();
            List<RecipeCallers> recipes = Stream.of(anywhere, narrow)
                    .filter(client -> RECIPES)
                    .map(client -> new RecipeCallers(
                            mischief,
                            client,
                            direct,
                            () -> throughOneRelay(mischief).build()))
                    .toList();
            mischief.caller(() -> write(mischief, direct));
            for (int i = 0; i < FAULTS; i++) {
                disturb(mischief, i == RESTART_AT);
            }
            if (progress) {
                requireProgress(mischief, direct, false);
                requireProgress(mischief, direct, true);
            }
            for (String what : RECIPES ? List.of("events", "shared", "own", "leader") : List.of("events", "shared")) {
                mischief.eventually(
                        "the run makes progress with " + what,
                        () -> mischief.count(what).get() >= 3);
            }
            mischief.calmDown();
            basic.forEach(BasicCallers::verify);
            mischief.eventually(
                    "a candidate leads", () -> !RECIPES || recipes.stream().anyMatch(RecipeCallers::leads));
            recipes.forEach(RecipeCallers::verify);
            mischief.eventually(
                    "all that was given up is deleted",
                    () -> BasicCallers.stored(direct, mischief.prefix + "locks/")
                            .isEmpty());
            assertThat(mischief.violations).isEmpty();
        } finally {
            fewThreads.shutdown();
        }
    }

    /** One member is silent, or answers but applies nothing, while clients that were connected to it wait. */
    private void requireProgress(Mischief mischief, Client direct, boolean silent) throws InterruptedException {
        int member = mischief.random.nextInt(3);
        String fault = silent ? " and a silent member" : " and a member that applies nothing";
        Client several = builder().endpoints(relays.get(member).url()).build();
        several.get("connect").join();
        several.setEndpoints(relays.stream().map(TcpRelay::url).toList());
        nextMember.set(member);
        try (ProgressChecks one = new ProgressChecks(
                        mischief,
                        "one address" + fault,
                        builder().endpoints(balancer.url()).build(),
                        direct);
                ProgressChecks many = new ProgressChecks(mischief, "three addresses" + fault, several, direct)) {
            // Any call that times out does this, and leaves the watches behind.
            several.switchEndpoint();
            nextMember.set(mischief.random.nextInt(3));
            mischief.pause(8 * mischief.millis());
            if (silent) {
                relays.get(member).hang();
            } else {
                disks.get(member).stall();
            }
            one.release();
            many.release();
            long end = System.nanoTime() + ProgressChecks.BOUND.toNanos();
            Await.until(
                    "progress, or the end of its time",
                    () -> System.nanoTime() - end > 0
                            || (one.missing().isEmpty() && many.missing().isEmpty()));
            mischief.violations.addAll(one.missing());
            mischief.violations.addAll(many.missing());
            relays.get(member).restore();
            disks.get(member).restore();
        }
    }

    private ClientBuilder throughOneRelay(Mischief mischief) {
        return builder().endpoints(relays.get(mischief.random.nextInt(3)).url());
    }

    private static void write(Mischief mischief, Client direct) {
        String key = mischief.prefix + "data/" + mischief.random.nextInt(5);
        (mischief.oneIn(3) ? direct.delete(key) : direct.put(key, "" + mischief.millis())).join();
        long revision = direct.put(mischief.prefix + "data/counter", "")
                .join()
                .getHeader()
                .getRevision();
        if (mischief.oneIn(40)) {
            direct.call(
                            KVGrpc.getCompactMethod(),
                            CompactionRequest.newBuilder().setRevision(revision).build())
                    .join();
        }
        mischief.pause(30);
    }

    private void disturb(Mischief mischief, boolean restart) throws IOException {
        mischief.pause(300 + mischief.millis());
        if (restart) {
            Server member = cluster.member(mischief.random.nextInt(3));
            mischief.restarting = true;
            member.stop();
            member.start();
            mischief.restarting = false;
            return;
        }
        List<TcpRelay> hit = mischief.oneIn(2) ? relays : List.of(relays.get(mischief.random.nextInt(3)));
        hit.forEach(mischief.oneIn(2) ? TcpRelay::hang : TcpRelay::holdReplies);
        // The long stall outlasts the short leases.
        mischief.pause(mischief.oneIn(12) ? 2500 : mischief.millis());
        for (TcpRelay relay : hit) {
            if (mischief.oneIn(2)) {
                relay.cut();
            }
            relay.restore();
        }
    }
}
