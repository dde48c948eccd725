package dev.quoin.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Keys;
import dev.quoin.itests.support.Writers;
import dev.quoin.operator.runtime.EtcdConnection;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;

/** Writes new keys to the ready members, and checks that no acknowledged write is lost. */
final class Writer implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final int REFRESH_WRITES = 10;
    private static final int PROGRESS_WRITES = 4;

    private final ManagedCluster cluster;
    private final EtcdConnection connection;
    private final Writers<Long> writers;
    private int attempts;

    Writer(ManagedCluster cluster) throws IOException {
        this.cluster = cluster;
        connection = cluster.connect();
        writers = new Writers<>("writer/", 1, PAUSE, (writer, key) -> write(key));
        awaitProgress();
    }

    /** Returns the revision of the put. */
    private long write(String key) throws IOException {
        if (++attempts % REFRESH_WRITES == 0) {
            refreshEndpoints();
        }
        try {
            return connection.client().put(key, "value").join().getHeader().getRevision();
        } catch (CompletionException e) {
            refreshEndpoints();
            // The outcome is unknown, so the key may or may not exist.
            throw new IOException(e);
        }
    }

    private void refreshEndpoints() {
        List<String> endpoints = cluster.endpoints();
        if (!endpoints.isEmpty()) {
            connection.client().setEndpoints(endpoints);
        }
    }

    private void awaitProgress() {
        int target = writers.acknowledged().size() + PROGRESS_WRITES;
        Kubernetes.eventually("acknowledged writes")
                .failFast("the writer failed", writers::hasFailed)
                .until(() -> writers.acknowledged().size() >= target);
    }

    /** Writes still succeed, and every member has each acknowledged one at its revision. */
    void assertNothingLost() {
        awaitProgress();
        Map<String, Long> expected = Map.copyOf(writers.acknowledged());
        RangeRequest all = RangeRequest.newBuilder()
                .setKey(Keys.of("writer/"))
                .setRangeEnd(Keys.of("writer0"))
                .build();
        assertThat(cluster.endpoints()).isNotEmpty().allSatisfy(endpoint -> {
            try (var member = connection.client().forEndpoint(endpoint)) {
                Map<String, Long> stored = member.range(all).join().getKvsList().stream()
                        .collect(Collectors.toMap(kv -> kv.getKey().toStringUtf8(), kv -> kv.getModRevision()));
                assertThat(stored).containsAllEntriesOf(expected);
            }
        });
    }

    @Override
    public void close() {
        writers.close();
        connection.close();
    }
}
