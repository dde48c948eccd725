package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Writers;
import io.grpc.ConnectivityState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Bundles of the apply path are stopped and started while clients write. */
final class RestartTest {
    /**
     * What outlives the member in a framework: threads of the framework, its services, the listeners, the bundles that look after
     * the member, and a library.
     */
    private static final String[] NOT_THE_MEMBERS = Stream.concat(
                    Stream.of(QuoinFramework.THREADS),
                    Stream.of(
                            "CM ",
                            "SCR",
                            "endpoint",
                            "quoin-operations",
                            "quoin-questions",
                            "v3-channel-offer",
                            "quoin-socket",
                            "Exodus shared",
                            "threadJobProcessorPoolSpawner"))
            .toArray(String[]::new);

    private static final List<String> BUNDLES =
            List.of("backend.xodus", "mvcc", "wal", "raft", "snapshot", "v2store", "backend", "server");

    private static final String STOPPED = "UNAVAILABLE etcdserver: server stopped";
    private static final int WRITES_BETWEEN = 40;
    private static final int STOPS = 15;

    /** About as long as a member takes to serve. */
    private static final long START_NANOS = 600_000_000;

    private static final long SEED = Long.getLong("seed", 20261122L);

    @TempDir
    Path data;

    private LiveThreads threads;
    private QuoinFramework framework;
    private Client client;

    @BeforeEach
    void start() throws Exception {
        threads = LiveThreads.sinceNow();
        int port = Ports.free();
        framework = QuoinFramework.started(data, port, "quoin");
        client = new Client(port);
        client.putWhenServed("key", "1");
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        framework.close();
    }

    @Test
    void noAcknowledgedWriteIsLostWhenABundleOfTheApplyPathIsStoppedAndStarted() throws Exception {
        List<ConnectivityState> before = client.states();
        try (Writers<String> writers = client.startWriters(Duration.ZERO)) {
            for (String bundle : BUNDLES) {
                writers.awaitMore(WRITES_BETWEEN);
                // It ends by itself, whatever the writers do.
                assertTimeoutPreemptively(Client.PATIENCE, () -> framework.stop(bundle), "stop of " + bundle);
                writers.awaitRefusal(missing(bundle));
                awaitEndOfThreads(bundle);
                framework.start(bundle);
            }
            writers.awaitMore(WRITES_BETWEEN);
            writers.finish();

            // Without a reason until somebody has looked, or when the bundle is back and the member is not.
            List<String> known = Stream.concat(
                            Stream.of(STOPPED), BUNDLES.stream().map(RestartTest::missing))
                    .toList();
            assertThat(writers.refusals()).isNotEmpty().isSubsetOf(known);
            assertThat(client.range(Client.WRITTEN))
                    .as("after " + writers.acknowledged().size() + " acknowledged writes")
                    .containsAllEntriesOf(writers.acknowledged());
        }
        assertThat(client.states()).isEqualTo(before);
        assertThat(framework.failures()).isEmpty();
    }

    /** The status monitor outlives a member, but not the bundle {@code server}. */
    private void awaitEndOfThreads(String stopped) {
        Stream<String> monitor = stopped.equals("server") ? Stream.empty() : Stream.of("quoin-status");
        threads.awaitNoneBut(Stream.concat(Stream.of(NOT_THE_MEMBERS), monitor).toArray(String[]::new));
    }

    /** What a writer is told while a bundle is stopped. */
    private static String missing(String bundle) {
        return STOPPED + ": dev.quoin." + bundle + " is not running (quoin bundle start " + bundle + ")";
    }

    @Test
    void whatWasWrittenBeforeIsThereAfterTheBundlesWereStoppedAllAtOnce() throws Exception {
        List<String> bundles = List.of("raft", "backend.xodus", "server", "mvcc", "wal", "v2store");
        for (String bundle : bundles) {
            framework.stop(bundle);
        }
        for (String bundle : bundles) {
            framework.start(bundle);
        }
        client.putWhenServed("key2", "2");
        assertThat(client.range("key")).isEqualTo(Map.of("key", "1", "key2", "2"));
        assertThat(framework.failures()).isEmpty();
    }

    @Test
    void aBundleMayBeStoppedAtAnyMomentOfTheMembersStart() throws Exception {
        Random random = new Random(SEED);
        List<String> bundles = List.of("backend.xodus", "server", "wal", "mvcc");
        for (int round = 0; round < STOPS; round++) {
            String bundle = bundles.get(random.nextInt(bundles.size()));
            framework.stop(bundle);
            framework.start(bundle);
            LockSupport.parkNanos(random.nextLong(START_NANOS));
            String other = bundles.get(random.nextInt(bundles.size()));
            framework.stop(other);
            awaitEndOfThreads(other);
            framework.start(other);
            assertThat(framework.failures())
                    .as("seed %d, round %d: %s, then %s", SEED, round, bundle, other)
                    .isEmpty();
        }
        client.putWhenServed("key2", "2");
        assertThat(client.range("key")).isEqualTo(Map.of("key", "1", "key2", "2"));
    }
}
