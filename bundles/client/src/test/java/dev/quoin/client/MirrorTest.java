package dev.quoin.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.client.connection.Backoff;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.itests.support.TcpRelay;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import dev.quoin.rpc.mvccpb.KeyValue;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("ci")
final class MirrorTest {
    private static final String[] QUICK = {"--heartbeat-interval=10", "--election-timeout=100"};

    private static Server etcd;
    private static Client direct;

    private final BlockingQueue<Status> failures = new LinkedBlockingQueue<>();
    private volatile List<String> keys;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        SystemEtcd.assumeInstalled();
        etcd = SystemEtcd.start(directory, QUICK);
        direct = connect(etcd.endpoint());
    }

    @AfterAll
    static void stop() {
        direct.close();
        etcd.close();
    }

    private static Client connect(String endpoint) {
        return Client.builder().endpoints(endpoint).build();
    }

    private void note(List<KeyValue> entries) {
        keys = entries.stream().map(entry -> entry.getKey().toStringUtf8()).toList();
    }

    private void awaitKeys(String... expected) {
        Await.that("the keys").untilAsserted(() -> assertThat(keys).containsExactly(expected));
    }

    @Test
    void followsChangesAndListsAgainAfterACompactionThatItMissed() throws Exception {
        direct.put("a/1", "").join();
        try (TcpRelay relay = new TcpRelay(etcd.clientPort());
                Client client = connect(relay.url())) {
            client.mirror(Keys.of("a/"), this::note, failures::add);
            awaitKeys("a/1");
            direct.put("a/2", "").join();
            awaitKeys("a/1", "a/2");

            relay.cut();
            assertThat(failures.take().isOk()).isFalse();
            direct.delete("a/1").join();
            long revision = direct.put("a/3", "").join().getHeader().getRevision();
            CompactionRequest compaction =
                    CompactionRequest.newBuilder().setRevision(revision).build();
            direct.call(KVGrpc.getCompactMethod(), compaction).join();
            relay.restore();
            awaitKeys("a/2", "a/3");
        }
    }

    /** As behind a proxy: the watch stays open, while reads go to a store with a shorter history. */
    @Test
    void listsAgainWhenTheRevisionGoesBackwards(@TempDir Path directory) throws Exception {
        for (int i = 0; i < 5; i++) {
            direct.put("b/lost", "").join();
        }
        AtomicReference<Client> current = new AtomicReference<>(direct);
        Channel proxy = new Channel() {
            @Override
            public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
                return current.get().channel().newCall(method, options);
            }

            @Override
            public String authority() {
                return "proxy";
            }
        };
        try (Server other = SystemEtcd.start(directory, QUICK);
                Client restored = connect(other.endpoint());
                Client client = Client.over(proxy)) {
            client.store.connection.settings.checkInterval = Duration.ofMillis(50);
            restored.put("b/restored", "").join();
            client.mirror(Keys.of("b/"), this::note, failures::add);
            awaitKeys("b/lost");
            current.set(restored);
            awaitKeys("b/restored");
            assertThat(failures.take().getDescription()).contains("went backwards");
            restored.put("b/z", "").join();
            awaitKeys("b/restored", "b/z");
        }
    }

    @Test
    void reportsANewReasonForBeingOutOfStep() throws Exception {
        AtomicReference<Status> reason = new AtomicReference<>(Status.UNAVAILABLE);
        direct.put("e/1", "").join();
        try (Client client = connect(etcd.endpoint())) {
            client.mirror(
                    Keys.of("e/"),
                    entries -> {
                        throw reason.getAndSet(Status.PERMISSION_DENIED).asRuntimeException();
                    },
                    failures::add);
            assertThat(failures.take().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            assertThat(failures.take().getCode()).isEqualTo(Status.Code.PERMISSION_DENIED);
        }
    }

    @Test
    void pausesGrowUpToTheLongestForTheirFailure() {
        Backoff backoff = new Backoff();
        LongStream pauses = LongStream.generate(() -> backoff.nextNanos(Duration.ofSeconds(30)))
                .limit(20);
        assertThat(Duration.ofNanos(pauses.max().orElseThrow()).toSeconds()).isBetween(22L, 30L);
        assertThat(Duration.ofNanos(backoff.nextNanos(Backoff.longestAfter(Status.UNAVAILABLE)))
                        .toMillis())
                .isBetween(750L, 1000L);
    }

    @Test
    void reportsAPrefixThatIsTooLargeAndRecovers() throws Exception {
        PutRequest.Builder put = PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[1 << 20]));
        try (Client client = connect(etcd.endpoint())) {
            client.mirror(Keys.of("c/"), this::note, failures::add);
            for (int i = 0; i < 16; i++) {
                direct.put(put.setKey(Keys.of("c/" + i)).build()).join();
            }
            assertThat(failures.take().getDescription()).contains("\"c/\" has more than", "16 MiB");
            for (int i = 1; i < 16; i++) {
                direct.delete("c/" + i).join();
            }
            awaitKeys("c/0");
        }
    }

    @Test
    void callsAListenerAgainThatThrewAndEndsWithItsClient() throws Exception {
        AtomicBoolean first = new AtomicBoolean(true);
        AtomicReference<Thread> thread = new AtomicReference<>();
        direct.put("d/1", "").join();
        try (Client client = connect(etcd.endpoint())) {
            client.mirror(
                    Keys.of("d/"),
                    entries -> {
                        thread.set(Thread.currentThread());
                        if (first.getAndSet(false)) {
                            throw new IllegalStateException("not now");
                        }
                        note(entries);
                    },
                    failures::add);
            awaitKeys("d/1");
        }
        assertThat(failures.take().getCause()).hasMessage("not now");
        assertThat(thread.get().isAlive()).isFalse();
    }

    @Test
    void quotesKeysForLogs() {
        assertThat(Keys.quoted(Keys.of("a\n\"b"))).isEqualTo("\"a\\n\\\"b\"");
        assertThat(Keys.quoted(Keys.of("x".repeat(1000)))).hasSize(261).endsWith("\"...");
    }

    @Test
    void goesOnAfterBothOfItsCallbacksHaveThrown() {
        direct.put("thrown/1", "").join();
        try (Client client = connect(etcd.endpoint())) {
            client.mirror(
                    Keys.of("thrown/"),
                    entries -> {
                        if (failures.isEmpty()) {
                            Thread.currentThread().interrupt();
                            throw new StackOverflowError("injected");
                        }
                        note(entries);
                    },
                    status -> {
                        failures.add(status);
                        throw new IllegalStateException("injected");
                    });
            awaitKeys("thrown/1");
        }
    }
}
