package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The leader of three members is updated under load, bundle by bundle, and no client with the ordinary retry sees an error.
 * How long that took and for how long nobody could write is in {@code target/pauses.md}.
 */
@Tag("long")
final class PausesTest {
    private static final String VERSION = "9.0.0";

    /** Libraries by their names as bundles: the artifacts are named otherwise. */
    private static final Map<String, String> LIBRARIES = Map.of(
            "io.netty.common", "netty-common",
            "com.google.guava", "guava",
            "com.google.guava.failureaccess", "failureaccess",
            "com.google.gson", "gson",
            "com.google.protobuf", "protobuf-java",
            "com.h2database.mvstore", "h2-mvstore");

    private static final int KEYS = Extent.of(2_000, 100_000);

    /** Members that are updated have run for long: while their code is still being compiled all takes twice as long. */
    private static final int WRITES_BEFORE = Extent.of(0, 30_000);

    private static final int WRITES_AT_ONCE = 1_000;

    private static final List<String> BUNDLES = Extent.of(
            List.of("v3", "mvcc"),
            List.of(
                    "metrics",
                    "shell",
                    "peer",
                    "raft",
                    "wal",
                    "snapshot",
                    "v2store",
                    "backend",
                    "backend.xodus",
                    "backend.mvstore",
                    "backend.memory",
                    "server",
                    "env",
                    "endpoint",
                    "rpc",
                    "lib.grpc",
                    "lib.xodus",
                    "lib.log",
                    "api",
                    "io.netty.common",
                    "com.google.guava",
                    "com.google.guava.failureaccess",
                    "com.google.gson",
                    "com.google.protobuf",
                    "com.h2database.mvstore"));
    private static final long REST_NANOS = TimeUnit.SECONDS.toNanos(2);

    @TempDir
    Path directory;

    @Test
    void theLeaderIsUpdatedBundleByBundle() throws IOException {
        StringBuilder table = new StringBuilder("""
                | bundle | update ms | back and caught up ms | port closed ms | longest without a write ms | longest call ms |
                |---|---|---|---|---|---|
                """);
        try (Cluster cluster = Members.startThree(directory);
                Load load = new Load(cluster.members().toArray(Server[]::new))) {
            load.fill(KEYS);
            for (int written = 0; written < WRITES_BEFORE; written += WRITES_AT_ONCE) {
                load.awaitMore(WRITES_AT_ONCE);
            }
            for (String name : BUNDLES) {
                LockSupport.parkNanos(REST_NANOS);
                table.append(update(cluster, load, name));
            }
            Map<String, String> acknowledged = load.finish();
            assertThat(load.errors()).isEmpty();
            for (int i = 0; i < cluster.members().size(); i++) {
                assertThat(load.stored(i)).containsAllEntriesOf(acknowledged);
            }
        }
        Files.createDirectories(Path.of("target"));
        Files.writeString(Path.of("target", "pauses.md"), table);
        System.out.println(table);
    }

    private String update(Cluster cluster, Load load, String name) throws IOException {
        Server leader = cluster.leader();
        Server other = cluster.members().stream()
                .filter(member -> member != leader)
                .findFirst()
                .orElseThrow();
        Path jar = Repacked.version(LIBRARIES.getOrDefault(name, name), VERSION, directory);
        String symbolicName = LIBRARIES.containsKey(name) ? name : "dev.quoin." + name;
        try (OpenPort port = new OpenPort(leader.clientPort());
                AdminCalls admin = new AdminCalls(leader)) {
            load.longestWithoutWriteMillis();
            load.longestAnswerMillis();
            long begun = System.nanoTime();
            String took = admin.updateOrLoseConnection(name, jar)
                    .map(end -> Long.toString(end.getElapsedMillis()))
                    .orElse("");
            long reached = Members.status(other).getRaftAppliedIndex();
            Await.that("it has caught up").until(() -> Members.status(leader).getRaftAppliedIndex() >= reached);
            long caughtUp = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
            load.awaitMore(20);
            leader.awaitReady();
            assertThat(leader.quoin("bundles", "--all").lines())
                    .anyMatch(line -> line.startsWith(symbolicName + " ") && line.contains(VERSION));
            return "| `%s` | %s | %d | %d | %d | %d |%n"
                    .formatted(
                            name,
                            took,
                            caughtUp,
                            port.longestMillis(),
                            load.longestWithoutWriteMillis(),
                            load.longestAnswerMillis());
        }
    }
}
