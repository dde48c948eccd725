package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.CallRelay;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.Status;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/** Conditional writes, pages, namespaces and the connection's state. */
final class ShortFormsTest extends EtcdFixture {
    @Test
    void conditionalWritesSayWhetherTheyWrote() {
        assertThat(client.compareAndSet("k", "", "0").join()).isFalse();
        assertThat(client.putIfAbsent("k", "1").join()).isTrue();
        assertThat(client.putIfAbsent("k", "2").join()).isFalse();
        KeyValue stale = client.get("k").join().orElseThrow();
        long lease = client.lease(LONG).join().id();
        client.put(PutRequest.newBuilder()
                        .setKey(stale.getKey())
                        .setValue(stale.getValue())
                        .setLease(lease)
                        .build())
                .join();
        assertThat(client.compareAndSet(stale, "3").join()).isFalse();
        assertThat(client.compareAndSet("k", "2", "4").join()).isFalse();
        assertThat(client.compareAndSet("k", "1", "5").join()).isTrue();
        assertThat(client.compareAndSet(stored("k").get(0), "6").join()).isTrue();
        assertThat(stored("k").get(0)).returns(lease, KeyValue::getLease).returns(Keys.of("6"), KeyValue::getValue);
    }

    @Test
    void pagesShowOneRevision() {
        List<String> keys = List.of("p/a", "p/b", "p/b\0", "p/c", "p/d");
        keys.forEach(key -> put(key, ""));
        Page first = client.list("p/", 2).join();
        direct.delete("p/d").join();
        assertThat(first.entries()).hasSize(2);
        assertThat(first.streamAll().map(entry -> entry.getKey().toStringUtf8()))
                .containsExactlyElementsOf(keys);
        compact();
        assertThat(ScriptedMember.failure(first.next())).isEqualTo(Status.Code.OUT_OF_RANGE);
    }

    @Test
    void namespacesNestAroundInterceptorsAndReachASingleEndpoint() throws Exception {
        Client nested =
                client.namespace("a/").intercept(new CallRelay(call -> false)).namespace("b/");
        PrefixCache cache = nested.cache("").start();
        cache.awaitLoaded(LONG);
        put("a/c", "outside");
        try (Client one = nested.forEndpoint(relay.url())) {
            cache.awaitRevision(one.put("k", "").join().getHeader().getRevision(), LONG);
        }
        assertThat(cache.entries()).extracting(KeyValue::getKey).containsExactly(Keys.of("k"));
        assertThat(etcd.print("get", "--keys-only", "--prefix", namespace)).contains(namespace + "a/b/k");
    }

    @Test
    void reportsAClusterThatHangsBehindAnOpenConnection() throws Exception {
        BlockingQueue<ConnectionState> states = new LinkedBlockingQueue<>();
        client.get("connected").join();
        client.store.connection.settings.failoverTimeout = Duration.ofSeconds(1);
        ConnectionMonitor monitor = client.onConnectionState(state -> {
            states.add(state);
            throw new StackOverflowError("injected");
        });
        assertThat(states.take()).isEqualTo(ConnectionState.CONNECTED);
        relay.hang();
        assertThat(states.take()).isEqualTo(ConnectionState.DISCONNECTED);
        assertThat(monitor.failure()).map(Status::getCode).contains(Status.Code.DEADLINE_EXCEEDED);
        relay.restore();
        assertThat(states.take()).isEqualTo(ConnectionState.CONNECTED);
        client.close();
        assertThat(states.take()).isEqualTo(ConnectionState.CLOSED);
    }
}
