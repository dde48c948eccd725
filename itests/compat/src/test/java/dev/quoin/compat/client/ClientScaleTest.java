package dev.quoin.compat.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Client;
import dev.quoin.client.Keys;
import dev.quoin.client.PrefixCache;
import dev.quoin.client.Watch;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Java client with many watches and a large cache. */
@Tag("long")
@Timeout(600)
final class ClientScaleTest {
    private static final int WATCHES = 10_000;
    private static final int KEYS = 100_000;
    private static final int BATCH = 100;

    private static Server start(Path directory) throws IOException {
        return Server.start(Server.Kind.QUOIN, directory.resolve("data"), Map.of("QUOIN_HEAP", "128m"));
    }

    private static long fill(Client client, int keys, String value) {
        long revision = 0;
        for (int first = 0; first < keys; first += BATCH) {
            TxnRequest.Builder txn = TxnRequest.newBuilder();
            for (int i = first; i < first + BATCH; i++) {
                txn.addSuccessBuilder()
                        .getRequestPutBuilder()
                        .setKey(Keys.of("k/" + i + "/k"))
                        .setValue(Keys.of(value));
            }
            revision = client.txn(txn.build()).join().getHeader().getRevision();
        }
        return revision;
    }

    @Test
    void tenThousandWatchesOutlastARestartAndBlockedListeners(@TempDir Path directory) throws Exception {
        CompletableFuture<Void> returns = new CompletableFuture<>();
        AtomicInteger events = new AtomicInteger();
        try (Server member = start(directory);
                Client client = Client.builder()
                        .endpoints(member.endpoint())
                        .failoverTimeout(Await.LIMIT)
                        .build()) {
            List<Watch> watches = IntStream.range(0, WATCHES)
                    .mapToObj(i -> client.namespace("k/" + i + "/")
                            .watch(Keys.watchOfPrefix(Keys.of("")).build(), response -> {
                                if (i < BATCH && !response.getCreated()) {
                                    returns.join();
                                }
                                events.addAndGet(response.getEventsCount());
                            }))
                    .toList();
            watches.forEach(watch -> watch.created().join());
            fill(client, WATCHES, "1");
            member.stop();
            member.start();
            fill(client, WATCHES, "2");
            Await.until("the events of the other watches", () -> events.get() == 2 * (WATCHES - BATCH));
            returns.complete(null);
            Await.until("all events", () -> events.get() == 2 * WATCHES);
            assertThat(watches).noneMatch(watch -> watch.done().isDone());
        }
    }

    @Test
    void aCacheFollowsAHundredThousandKeys(@TempDir Path directory) throws Exception {
        AtomicInteger events = new AtomicInteger();
        try (Server member = start(directory);
                Client client = Client.builder()
                        .endpoints(member.endpoint())
                        .failoverTimeout(Await.LIMIT)
                        .build()) {
            fill(client, KEYS, "x".repeat(200));
            PrefixCache cache = client.cache("k/")
                    .onChange(event -> events.incrementAndGet())
                    .start();
            cache.awaitLoaded(Await.LIMIT);
            member.stop();
            member.start();
            fill(client, BATCH, "changed");
            cache.awaitRevision(client.put("outside", "").join().getHeader().getRevision(), Await.LIMIT);
            assertThat(cache.entries())
                    .hasSize(KEYS)
                    .isEqualTo(client.list("k/", 5000).join().streamAll().toList());
            client.delete(DeleteRangeRequest.newBuilder()
                            .setKey(Keys.of("k/"))
                            .setRangeEnd(Keys.of("k0"))
                            .build())
                    .join();
            Await.until("an event for each change", () -> events.get() == 2 * KEYS + BATCH);
            assertThat(cache.size()).isZero();
        }
    }
}
