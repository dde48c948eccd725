package dev.quoin.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Keys;
import dev.quoin.operator.runtime.EtcdConnection;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Writes new keys to the ready members, and checks that no acknowledged write is lost. */
final class Writer implements AutoCloseable {
    private static final int PAUSE_MILLIS = 50;
    private static final int REFRESH_WRITES = 40;
    private static final int PROGRESS_WRITES = 10;

    private final ManagedCluster cluster;
    private final EtcdConnection connection;
    private final Map<String, Long> acknowledged = new ConcurrentHashMap<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final ScheduledFuture<?> writing;
    private int attempts;

    Writer(ManagedCluster cluster) throws IOException {
        this.cluster = cluster;
        connection = cluster.connect();
        writing = thread.scheduleWithFixedDelay(this::write, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
        awaitProgress();
    }

    private void write() {
        String key = "writer/" + ++attempts;
        boolean refresh = attempts % REFRESH_WRITES == 0;
        try {
            acknowledged.put(
                    key,
                    connection.client().put(key, "value").join().getHeader().getRevision());
        } catch (CompletionException e) {
            // The outcome is unknown, so the key may or may not exist.
            refresh = true;
        }
        List<String> endpoints = refresh ? cluster.endpoints() : List.of();
        if (!endpoints.isEmpty()) {
            connection.client().setEndpoints(endpoints);
        }
    }

    private void awaitProgress() {
        int before = acknowledged.size();
        Kubernetes.eventually("acknowledged writes")
                .failFast("the writer failed", writing::isDone)
                .until(() -> acknowledged.size() >= before + PROGRESS_WRITES);
    }

    /** Writes still succeed, and every member has each acknowledged one at its revision. */
    void assertNothingLost() {
        awaitProgress();
        Map<String, Long> expected = Map.copyOf(acknowledged);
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
        thread.shutdownNow();
        connection.close();
    }
}
