package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.client.connection.EndpointAddress;
import dev.quoin.client.connection.Transport;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.itests.support.TcpRelay;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two endpoints, which are relays in front of one etcd. Pings and deadlines are out of reach, so neither rescues a call. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("ci")
final class HungMemberTest {
    private static final Duration NEVER = Duration.ofHours(1);
    private static final Duration TICK = Duration.ofMillis(20);

    private static Server etcd;
    private static Client direct;

    private final List<AutoCloseable> cleanup = new ArrayList<>();
    private TcpRelay first;
    private TcpRelay second;
    private List<ManagedChannel> channels;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        SystemEtcd.assumeInstalled();
        etcd = SystemEtcd.start(directory, "--heartbeat-interval=10", "--election-timeout=100");
        direct = builder(etcd.endpoint()).build();
    }

    @AfterAll
    static void stop() throws IOException {
        direct.close();
        etcd.close();
    }

    @BeforeEach
    void relay() throws IOException {
        first = closedLater(new TcpRelay(etcd.clientPort()));
        second = closedLater(new TcpRelay(etcd.clientPort()));
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : cleanup) {
            resource.close();
        }
    }

    private <T extends AutoCloseable> T closedLater(T resource) {
        cleanup.add(resource);
        return resource;
    }

    private static ClientBuilder builder(String... endpoints) {
        ClientBuilder builder = Client.builder()
                .endpoints(endpoints)
                .failoverTimeout(NEVER)
                .requestTimeout(NEVER)
                .keepAlive(NEVER, NEVER, false);
        builder.settings.monitorTick = TICK;
        return builder;
    }

    /** A client that is connected to the first endpoint, and has made no call. */
    private Client onFirst(ClientBuilder builder) {
        Transport transport = closedLater(new Transport(builder.settings));
        channels = Stream.of(first, second)
                .map(relay -> (ManagedChannel) transport.dial(EndpointAddress.parse(relay.url(), false)))
                .toList();
        await().forever().until(() -> channels.get(0).getState(true) == ConnectivityState.READY);
        return closedLater(builder.channels(channels).build());
    }

    @Test
    void aReadMoves() {
        Client client = onFirst(builder());
        first.hang();
        assertThat(client.get("absent").join()).isEmpty();
    }

    @Test
    void aLoginMoves() {
        Semaphore logins = new Semaphore(0);
        Client client = onFirst(builder().credentials("u", "p").onAuthDisabled(logins::release));
        first.hang();
        assertThat(client.get("absent").join()).isEmpty();
        assertThat(logins.availablePermits()).isOne();
    }

    @Test
    void aQuietWatchMovesAndMissesNothing() throws Exception {
        Client client = onFirst(builder());
        BlockingQueue<String> values = new LinkedBlockingQueue<>();
        client.watch(
                        Keys.watchOfPrefix(Keys.of("w")).build(),
                        response -> response.getEventsList()
                                .forEach(event ->
                                        values.add(event.getKv().getValue().toStringUtf8())))
                .created()
                .join();
        first.hang();
        direct.put("w", "1").join();
        assertThat(values.take()).isEqualTo("1");
        first.restore();
        direct.put("w", "2").join();
        assertThat(values.take()).isEqualTo("2");
    }

    @Test
    void aMirrorMoves() {
        Client client = onFirst(builder());
        BlockingQueue<Integer> sizes = new LinkedBlockingQueue<>();
        client.mirror(Keys.of("m"), entries -> sizes.add(entries.size()), status -> {});
        await().forever().until(() -> sizes.contains(0));
        first.hang();
        direct.put("m", "1").join();
        await().forever().until(() -> sizes.contains(1));
    }

    @Test
    void aLeaseIsGrantedAndALockPassesOn() {
        Client client = onFirst(builder());
        Ownership held = client.lock("l", client.lease(NEVER).join()).join();
        CompletableFuture<Ownership> next = direct.lock("l", direct.lease(NEVER).join());
        first.hang();
        CompletableFuture<Lease> granted = client.lease(NEVER);
        assertThat(held.release().join()).isTrue();
        assertThat(next.join().fencingToken()).isGreaterThan(held.fencingToken());
        assertThat(granted.join().isAlive()).isTrue();
    }

    @Test
    void aWriteAfterAPauseIsNotSentToAMemberThatHasHungMeanwhile() throws Exception {
        Client client = onFirst(builder());
        await().forever().until(() -> channels.get(1).getState(true) == ConnectivityState.READY);
        first.hang();
        // The pause is the condition under test.
        Thread.sleep(TICK.multipliedBy(10).toMillis());
        long revision = client.put("paused", "1").join().getHeader().getRevision();
        assertThat(direct.get("paused").join().orElseThrow().getCreateRevision())
                .isEqualTo(revision);
    }

    @Test
    void aWriteThatWasSentIsNeitherEndedNorRepeated() {
        // Without time for a failover, a write waits for no probe.
        Client client = onFirst(builder().failoverTimeout(Duration.ZERO));
        first.hang();
        CompletableFuture<PutResponse> write = client.put("once", "1");
        assertThat(client.get("once").join()).isEmpty();
        assertThat(write).isNotDone();
        first.restore();
        write.join();
        assertThat(direct.get("once").join().orElseThrow().getVersion()).isOne();
    }

    @Test
    void aRenewalReachesAMemberThatWasDownEvenWithoutProbes() throws Exception {
        second.cut();
        Client client = onFirst(builder().keepAlive(Duration.ZERO, Duration.ZERO, false));
        await().forever().until(() -> channels.get(1).getState(true) == ConnectivityState.TRANSIENT_FAILURE);
        Lease granted = direct.lease(NEVER).join();
        second.restore();
        first.hang();
        CompletableFuture<Long> renewed = new CompletableFuture<>();
        // Its copies are a tenth of the timeout apart.
        client.store.connection.settings.failoverTimeout = Duration.ofSeconds(9);
        client.keepAlive(granted.id(), response -> renewed.complete(response.getTTL()));
        assertThat(renewed.join()).isEqualTo(NEVER.toSeconds());
    }

    @Test
    void aSpareEndpointIsConnectedAgainAfterItsMemberRestarted() throws Exception {
        Client client = onFirst(builder().keepAlive(Duration.ZERO, Duration.ZERO, false));
        ManagedChannel spare = channels.get(1);
        await().forever().until(() -> spare.getState(true) == ConnectivityState.READY);
        second.cut();
        await().forever().until(() -> spare.getState(false) != ConnectivityState.READY);
        second.restore();
        await().forever()
                .until(() -> client.get("absent").join().isEmpty() && spare.getState(false) == ConnectivityState.READY);
    }

    @Test
    void aMemberThatAcceptsAndStaysSilentIsPassedOverAndDialledAgain() throws Exception {
        ServerSocket silent = closedLater(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
        Client client = closedLater(
                builder("127.0.0.1:" + silent.getLocalPort(), second.url()).build());
        client.watch(Keys.watchOfPrefix(Keys.of("s")).build(), response -> {})
                .created()
                .join();
        Socket connection = closedLater(silent.accept());
        assertThat(closedLater(silent.accept()).getPort()).isNotEqualTo(connection.getPort());
    }
}
