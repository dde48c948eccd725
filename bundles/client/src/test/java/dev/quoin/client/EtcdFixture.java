package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.CallRelay;
import dev.quoin.itests.support.Intermediary;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.itests.support.TcpRelay;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.grpc.etcdserverpb.LeaseGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The real etcd for a test class, with a client behind a relay and a direct one. Each test has its own namespace. With
 * {@code -Dthrough=NAME}, that {@link Intermediary} stands between the relay and etcd.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("ci")
abstract class EtcdFixture {
    static final Duration LONG = Duration.ofMinutes(10);
    static final Duration SHORT_TTL = Duration.ofSeconds(2);

    static Server etcd;
    private static Intermediary.Running intermediary;

    final BlockingQueue<Status> failures = new LinkedBlockingQueue<>();
    final BlockingQueue<CallRelay.Call<?, ?>> held = new LinkedBlockingQueue<>();
    final String namespace = UUID.randomUUID() + "/";
    TcpRelay relay;
    Client client;
    Client direct;

    @BeforeAll
    static void startEtcd(@TempDir Path directory) throws IOException {
        etcd = SystemEtcd.start(
                directory.resolve("data"), "--heartbeat-interval=10", "--election-timeout=100", "--bcrypt-cost=4");
        String through = System.getProperty("through");
        intermediary = through == null ? null : Intermediary.valueOf(through).start(directory, List.of(etcd));
    }

    @AfterAll
    static void stopEtcd() {
        if (intermediary != null) {
            intermediary.close();
        }
        etcd.close();
    }

    @BeforeEach
    void connect() throws IOException {
        relay = new TcpRelay(intermediary == null ? etcd.clientPort() : intermediary.port());
        client = builder().build();
        direct = builder().endpoints(etcd.endpoint()).build();
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
        direct.close();
        relay.close();
    }

    /** Such a proxy has its own limit on the size of a request. */
    static boolean isBehindAGrpcProxy() {
        return System.getProperty("through", "").endsWith("_PROXY");
    }

    ClientBuilder builder() {
        return Client.builder().endpoints(relay.url()).namespace(namespace).failoverTimeout(Duration.ofMinutes(1));
    }

    /** Returns a view whose first matching request goes to {@link #held} instead of the server. */
    Client holdingFirst(Predicate<Object> request) {
        AtomicBoolean armed = new AtomicBoolean(true);
        return client.intercept(
                new CallRelay(call -> request.test(call.message()) && armed.getAndSet(false) && held.add(call)));
    }

    long put(String key, String value) {
        return direct.put(key, value).join().getHeader().getRevision();
    }

    void compact() {
        direct.call(
                        KVGrpc.getCompactMethod(),
                        CompactionRequest.newBuilder()
                                .setRevision(put("compacted", ""))
                                .build())
                .join();
    }

    void revoke(long lease) {
        direct.call(
                        LeaseGrpc.getLeaseRevokeMethod(),
                        LeaseRevokeRequest.newBuilder().setID(lease).build())
                .join();
    }

    List<KeyValue> stored(String prefix) {
        return direct.list(prefix, 1000).join().streamAll().toList();
    }

    void awaitKeys(String prefix, int count) {
        Await.until(count + " keys below " + prefix, () -> stored(prefix).size() == count);
    }

    /** Replaces the store with an empty one, and leaves the relay cut. */
    void wipe() throws IOException {
        relay.cut();
        etcd.kill();
        etcd.wipe();
        etcd.start();
        assertThat(stored("")).isEmpty();
    }
}
