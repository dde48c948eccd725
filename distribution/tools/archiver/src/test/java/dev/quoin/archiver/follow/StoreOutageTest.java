package dev.quoin.archiver.follow;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.quoin.archiver.replay.Target;
import dev.quoin.itests.support.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An archiver whose store fails or hangs for longer than a member keeps its log. */
class StoreOutageTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final Archiver.Settings SETTINGS = new Archiver.Settings(DAY, null);

    private Simulation simulation;
    private SimulatedCluster cluster;
    private FaultyStore store;

    @BeforeEach
    void create(@TempDir Path directory) throws IOException {
        simulation = new Simulation(directory);
        cluster = simulation.cluster;
        store = simulation.store;
        store.bucket = true;
        store.refusesOverwrites = true;
    }

    @AfterEach
    void close() throws IOException {
        simulation.close();
    }

    private void start(Archiver.Settings settings) throws Exception {
        simulation.start(settings);
        simulation.settle();
    }

    /** The member drops each entry soon after it was written. */
    private void writeForMinutes(int minutes) throws Exception {
        for (int i = 0; i < minutes; i++) {
            cluster.put("secret" + i);
            cluster.compact();
            simulation.steps(4);
            simulation.pass(Duration.ofMinutes(1));
        }
    }

    private void assertCatchesUpWithoutAGap() throws Exception {
        simulation.settle();
        assertThat(simulation.state().gaps()).isZero();
        assertThat(simulation.state().spoolBytes()).isZero();
        assertThat(simulation.catalog().spans()).hasSize(1);
        assertThat(simulation.restore(Target.LATEST)).isEqualTo(cluster.keys());
        assertThat(simulation.temporaryFiles()).isEmpty();
        simulation.assertVerifies();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void logAndBaseWaitOnDiskInEncryptedForm(boolean archiveHasKey) throws Exception {
        start(SETTINGS.encryptedWith(archiveHasKey ? simulation.rotateKey() : null));
        long stored = cluster.revision();
        store.away = true;
        simulation.pass(DAY);
        writeForMinutes(3);
        cluster.put("secret", "x".repeat(SegmentWriter.SEGMENT_BYTES / 2));
        simulation.steps(1);
        writeForMinutes(3);

        assertThat(simulation.state().problem()).contains("the credentials have expired");
        assertThat(Objects.requireNonNull(simulation.state().newest()).revision())
                .isEqualTo(stored);
        assertThat(simulation.temporaryFiles())
                .hasSize(2)
                .allSatisfy(file -> assertThat(file)
                        .content(ISO_8859_1)
                        .doesNotStartWith("\037\213")
                        .doesNotContain("secret"));
        store.away = false;
        assertCatchesUpWithoutAGap();
    }

    @Test
    void logIsReadWhileARequestHangs() throws Exception {
        start(SETTINGS);
        CountDownLatch answer = new CountDownLatch(1);
        CountDownLatch asked = new CountDownLatch(1);
        store.beforePut = name -> {
            if (name.startsWith("log")) {
                asked.countDown();
                Uninterruptibles.awaitUninterruptibly(answer);
            }
        };
        simulation.start(SETTINGS.withoutDeleting(), Executors.newSingleThreadExecutor());
        try {
            simulation.steps(1);
            writeForMinutes(2);
            Await.until("a request hangs", () -> asked.getCount() == 0);
            writeForMinutes(5);
        } finally {
            answer.countDown();
        }
        simulation.stop();
        simulation.restart();
        assertCatchesUpWithoutAGap();
    }

    @Test
    void fullSpoolStopsTheReadingAndRetriesGrowRare() throws Exception {
        start(new Archiver.Settings(DAY, null, 0, null, true, 1));
        store.away = true;
        store.requests = 0;
        cluster.put("pear");
        simulation.steps(6);
        long bytes = simulation.state().spoolBytes();
        cluster.put("plum");
        simulation.steps(240);
        assertThat(simulation.state().spoolBytes()).isPositive().isEqualTo(bytes);
        assertThat(simulation.state().problem()).startsWith("the spool is full");
        assertThat(simulation.state().failures()).isEqualTo(store.requests).isBetween(10L, 14L);
        store.away = false;
        assertCatchesUpWithoutAGap();
    }

    @Test
    void refusedBaseIsFetchedOnceAndStoredAlsoAfterTheClusterIsLost() throws Exception {
        store.beforePut = name -> {
            if (name.startsWith("base")) {
                throw new IllegalStateException("too large");
            }
        };
        simulation.start(SETTINGS);
        simulation.steps(100);
        assertThat(simulation.state().failures()).isEqualTo(4);
        cluster.down(true);
        simulation.steps(2);
        assertThat(simulation.needsNewConnection())
                .as("a restart would discard the only base")
                .isFalse();
        store.beforePut = name -> {};
        simulation.steps(60);
        assertThat(simulation.needsNewConnection()).isTrue();
        assertThat(simulation.messages).containsOnlyOnce("taking a base snapshot");
        assertThat(simulation.restore(Target.LATEST)).isEqualTo(cluster.keys());
    }

    @Test
    void stopDuringAnOutageSaysThatEntriesWereNotStored() throws Exception {
        start(SETTINGS);
        store.away = true;
        writeForMinutes(1);
        assertThatThrownBy(simulation::stop).hasMessageContaining("before all that was read was stored");
    }
}
