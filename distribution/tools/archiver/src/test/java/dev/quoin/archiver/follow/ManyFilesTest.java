package dev.quoin.archiver.follow;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.archiver.replay.Target;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.Segments;
import dev.quoin.rpc.archive.LogSegment;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class ManyFilesTest {

    /** The spool holds fewer tasks than this. */
    private static final int FILES = 35_000;

    @Test
    void archiveIsListedRestoredContinuedAndPruned(@TempDir Path directory) throws Exception {
        try (Simulation simulation = new Simulation(directory)) {
            SimulatedCluster cluster = simulation.cluster;
            simulation.start(Archiver.Settings.DEFAULTS);
            simulation.settle();
            simulation.kill();
            Owner owner =
                    new Owner(simulation.catalog().manifest().orElseThrow().archive(), 1, 7, 0, null);
            for (int i = 1; i <= FILES; i++) {
                if (i % 1_000 == 0) {
                    cluster.put("k" + i);
                } else {
                    cluster.login();
                }
                Point end = new Point(cluster.index(), cluster.revision(), simulation.trueTime());
                LogSegment segment = LogSegment.newBuilder()
                        .setClusterId(owner.clusterId())
                        .addBatches(cluster.lastEntry())
                        .build();
                String name =
                        owner.file(ArchiveFile.Kind.LOG, end.index(), end, null).name();
                Files.write(simulation.directory.directory().resolve(name), Segments.encode(segment));
            }

            assertThat(simulation.catalog().all(ArchiveFile.Kind.LOG)).hasSize(FILES);
            assertThat(simulation.restore(Target.LATEST)).isEqualTo(cluster.keys());

            cluster.put("pear");
            simulation.restart();
            simulation.settle();
            simulation.pass(Duration.ofDays(1));
            simulation.settle();
            simulation.pass(Duration.ofDays(8));
            simulation.settle();

            assertThat(simulation.state().timeline()).isEqualTo(1);
            assertThat(simulation.directory.list()).hasSizeLessThan(5);
            assertThat(simulation.restore(Target.LATEST)).isEqualTo(cluster.keys());
        }
    }
}
