package dev.quoin.archiver.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.archiver.replay.Target;
import dev.quoin.archiver.replay.VersionsHint;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.itests.support.Await;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/** The files of an archive in a versioned bucket are overwritten kind by kind and then deleted, and it is restored each time. */
final class DeletionScenario {
    private DeletionScenario() {}

    /** The clock is the store's. */
    static void run(Path directory, ArchiveStore store, InstantSource clock) throws Exception {
        try (Simulation simulation = new Simulation(directory, store, store)) {
            simulation.start(new Archiver.Settings(Duration.ofDays(1), null));
            simulation.settle();
            List<String> firstBase = store.list("base-");
            for (int days : new int[] {1, 8}) {
                simulation.putAndSettle("day" + days);
                simulation.pass(Duration.ofDays(days));
                simulation.settle();
            }
            simulation.putAndSettle("pear");
            simulation.kill();
            assertThat(store.list()).as("the archiver has deleted files itself").doesNotContainAnyElementsOf(firstBase);
            Instant intact = clock.instant();
            Await.until("the store's clock has moved on", () -> clock.millis() > intact.toEpochMilli() + 1);

            for (String kind : List.of("log-", "base-", "manifest-")) {
                for (String name : store.list(kind)) {
                    store.put(name, new ByteArrayInputStream(new byte[100]));
                }
                assertNeedsVersions(simulation, store, intact);
            }
            for (String name : store.list()) {
                store.delete(name);
            }
            assertNeedsVersions(simulation, store, intact);
            simulation.assertVerifies();
        }
    }

    private static void assertNeedsVersions(Simulation simulation, ArchiveStore store, Instant intact)
            throws Exception {
        simulation.readFrom(store);
        assertThatThrownBy(() -> simulation.restore(Target.LATEST))
                .isInstanceOfSatisfying(
                        IOException.class,
                        failure -> assertThat(new VersionsHint("--as-of", false).addTo(failure))
                                .hasMessageContaining("set --as-of"));
        simulation.readFrom(store.asOf("", intact));
        assertThat(simulation.restore(Target.LATEST)).isEqualTo(simulation.cluster.keys());
    }
}
