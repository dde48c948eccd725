package dev.quoin.compat.hardship;

import static org.assertj.core.api.Assertions.assertThatCode;

import dev.quoin.compat.hardship.Served.Request;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Intermediary;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Troubles of the links between the members, and of demanding clients, also behind Debian's load balancers with the manual's settings. */
@Tag("long")
@Isolated
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class NetworkHardshipTest {

    private static final List<Intermediary> BALANCERS =
            List.of(Intermediary.HAPROXY_TCP, Intermediary.HAPROXY, Intermediary.HAPROXY_SHARED, Intermediary.NGINX);

    /** Longer than nginx's default time-outs, and than the member's time-out for stalls. */
    private static final Duration SILENCE = Duration.ofSeconds(70);

    /** Puts of 1 MB: more than a member's memory budget holds. */
    private static final int PUTS_BEYOND_BUDGET = 80;

    private static Path directory;
    private static TroubledCluster cluster;
    private static Troubles troubles;

    @BeforeAll
    static void prepare(@TempDir Path temporary) throws IOException {
        directory = temporary;
        cluster = new TroubledCluster(directory, "--snapshot-count=" + SlowLink.SNAPSHOT_COUNT);
        troubles = new Troubles(cluster);
    }

    @BeforeEach
    void begin() throws IOException {
        cluster.beginTest();
    }

    @AfterEach
    void end() throws IOException, InterruptedException {
        cluster.endTest();
    }

    @AfterAll
    static void stop() throws IOException {
        cluster.close();
    }

    /** First, while the store holds little more than what the follower misses. */
    @ParameterizedTest
    @EnumSource
    @Order(1)
    void aFollowerCatchesUpOverASlowLink(SlowLink way) throws IOException {
        Server follower = cluster.follower();
        way.fallBehind(cluster, follower);
        cluster.requireServing(cluster.peersOf(follower));
        way.awaitCatchUp(follower);
        cluster.requireServing(cluster.members());
        cluster.requireEqualHashes();
    }

    @ParameterizedTest(name = "outbound: {0}")
    @ValueSource(booleans = {true, false})
    void theOthersServeBesideALeaderThatIsCutOffInOneDirection(boolean outbound) throws IOException {
        Server leader = cluster.leader();
        troubles.oneWayPartition(leader, outbound);
        cluster.requireServing(cluster.peersOf(leader));
        cluster.requireServing(List.of(leader), Set.of(Request.SERIALIZABLE_GET));
    }

    @Test
    void distantMembersKeepLeasesAliveAndElectALeader() throws IOException {
        cluster.members().forEach(member -> troubles.distance(member, 400));
        ManyLeases.keep(cluster.members(), 100);
        cluster.requireServing(cluster.members(), Served.ALL_BUT_HEALTH);
        Server leader = cluster.leader();
        leader.kill();
        cluster.requireServing(cluster.peersOf(leader), Served.ALL_BUT_HEALTH);
        cluster.repair(leader);
    }

    @Test
    void manyLeasesAreKeptAliveAndExpireTogether() {
        cluster.members().forEach(member -> troubles.distance(member, 2));
        ManyLeases.keep(cluster.members(), 500);
        ManyLeases.awaitExpiry(cluster.follower());
    }

    @Test
    void aFollowerRefusesNoWriteOfABurst() {
        int port = cluster.follower().clientPort();
        Bursts.puts(port, PUTS_BEYOND_BUDGET);
        Bursts.transactions(port, /* previousValues= */ true);
    }

    /** All stand before one member, so that their slow watchers and its direct ones together make its memory short. */
    @Test
    void loadBalancersPassOnBurstsSlowWatchersAndASilentWatch() throws IOException {
        Server member = cluster.leader();
        EventCounter silent = new EventCounter();
        List<Integer> ports = new ArrayList<>();
        for (Intermediary balancer : BALANCERS) {
            ports.add(start(balancer, List.of(member), Server::clientPort));
            Client client = new Client(ports.getLast());
            cluster.endWith(client::close);
            long first = Calls.retried(client, client::revision) + 1;
            client.watches().watch(silent).onNext(Calls.watch("silent", first));
        }
        long begun = System.nanoTime();
        for (int i = 0; i < BALANCERS.size(); i++) {
            sendBursts(BALANCERS.get(i), ports.get(i));
        }
        ports.add(member.clientPort());
        SlowReaders.run(cluster, ports);
        Await.millis(Math.max(0, SILENCE.minusNanos(System.nanoTime() - begun).toMillis()));
        try (Client client = new Client(member)) {
            Calls.retried(client, () -> client.keyValues().txn(Calls.create("silent", Calls.bytes("v"))));
        }
        silent.await(BALANCERS.size());
    }

    private static void sendBursts(Intermediary balancer, int port) {
        // On a shared connection, the calls that wait for memory must not hold up the others.
        boolean shared = balancer == Intermediary.HAPROXY_SHARED;
        Bursts.puts(port, shared ? PUTS_BEYOND_BUDGET : 10);
        Bursts.watchers(port);
        // HAProxy 2.6.12 cuts off concurrent large responses on a shared connection, those of etcd too.
        Bursts.transactions(port, /* previousValues= */ !shared);
        if (!shared) {
            Bursts.lists(port);
            Bursts.reads(port);
        }
    }

    /** The member refuses connections, as after a stop, and the health check has not noticed that yet. No put is repeated. */
    @Test
    void loadBalancersSkipAStoppedMember() throws IOException {
        Server stopped = cluster.follower();
        for (Intermediary balancer : BALANCERS) {
            int port = start(
                    balancer, cluster.members(), member -> member.equals(stopped) ? Ports.free() : member.clientPort());
            for (int i = 0; i < 2 * TroubledCluster.MEMBERS; i++) {
                try (Client client = new Client(port)) {
                    assertThatCode(() -> client.put("balanced", "v"))
                            .as("a put through %s", balancer)
                            .doesNotThrowAnyException();
                }
            }
        }
    }

    /** Starts it until the test ends, and returns its port. Calls go to {@code callPort}, and health checks to the client port. */
    private static int start(Intermediary balancer, List<Server> members, ToIntFunction<Server> callPort)
            throws IOException {
        Intermediary.Running running = balancer.start(directory, members, callPort);
        cluster.endWith(running);
        return running.port();
    }
}
