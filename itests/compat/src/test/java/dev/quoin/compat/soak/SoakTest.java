package dev.quoin.compat.soak;

import static dev.quoin.itests.support.Server.Kind.QUOIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Five members serve the load and are measured every minute: three with the default sizes, and two {@linkplain SmallMember small} ones.
 * Two more are restarted, which would hide their leaks. The first third of the run fills the caches and the WAL, and the last third may
 * hold no more than the second. The minutes are counted in updates, so a slow machine takes longer for the same work.
 *
 * <p>The load has visiting clients, leases and compactions. Anonymous memory, live heap, direct memory, threads, open
 * files and disk space must level off. The small members must stay within 512 MiB, with Xodus and RocksDB.
 */
@Tag("long")
final class SoakTest {
    /** A third of an hour writes 384 MB, so it includes a whole cycle of the WAL. */
    private static final int MINUTES = Integer.getInteger("soak.minutes", 60);

    private static final int MINUTES_BETWEEN_RESTARTS = 3;

    /** The first members are inspected by commands to their JVMs. The others must give back their memory by themselves. */
    private static final int INSPECTED = 2;

    private static final int FIRST_SMALL = 3;
    private static final int MEASURED = FIRST_SMALL + SmallMember.ALL.size();

    /** Surefire redirects {@code System.err} to a file, but passes the process's own on. */
    private static final PrintStream CONSOLE = new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);

    private record Sample(int minute, Server member, Resource resource, double value) {}

    private final List<Sample> samples = new ArrayList<>();

    @Test
    void whatAMemberHoldsLevelsOff(@TempDir Path directory) throws IOException {
        try (Cluster cluster = Cluster.of(
                directory,
                Collections.nCopies(MEASURED + 2, QUOIN),
                member -> member.flags("--auto-compaction-retention=30s"))) {
            configure(cluster);
            List<Server> measured = List.copyOf(cluster.start().members().subList(0, MEASURED));
            cluster.moveLeaderTo(cluster.member(0));
            SoakLoad load = SoakLoad.start(measured);
            try (load) {
                for (int minute = 0; minute < MINUTES; minute++) {
                    if (minute % MINUTES_BETWEEN_RESTARTS == 1) {
                        restart(cluster, minute / MINUTES_BETWEEN_RESTARTS);
                    }
                    load.awaitUpdates((minute + 1L) * SoakLoad.UPDATES_A_MINUTE);
                    measure(minute, measured);
                }
            }
            CONSOLE.printf("%s updates, %s visits, failed: %s%n", load.updates, load.visits, load.failures);
            SoftAssertions softly = new SoftAssertions();
            assertLevel(softly, measured);
            assertWithinLimit(softly, cluster);
            softly.assertAll();
            assertThat(load.visits.get()).isGreaterThan(load.updates.get() / 5);
            assertThat(load.failures).as("failed calls").hasSizeLessThan(load.updates.intValue() / 100);
            assertNothingIsLeft(cluster);
        }
    }

    private static void configure(Cluster cluster) throws IOException {
        // Tests give a member a fixed heap unless this variable is empty.
        cluster.members().subList(0, MEASURED).forEach(member -> member.variable("QUOIN_HEAP", ""));
        for (int i = 0; i < INSPECTED; i++) {
            cluster.member(i).variable("QUOIN_JAVA_OPTS", "-XX:NativeMemoryTracking=summary");
        }
        for (int i = FIRST_SMALL; i < MEASURED; i++) {
            SmallMember.ALL.get(i - FIRST_SMALL).configure(cluster.member(i));
        }
    }

    private static List<Server> measuredFor(Resource resource, List<Server> members) {
        return resource.disturbsJvm() ? members.subList(0, INSPECTED) : members;
    }

    /** Stops or kills a leader or a follower. The first member leads again afterwards, because a leader holds more than a follower. */
    private static void restart(Cluster cluster, int number) throws IOException {
        Server member = cluster.member(MEASURED + number % 2);
        if (number % 3 != 0) {
            cluster.moveLeaderTo(member);
        }
        if (number % 4 < 2) {
            assertThat(member.stop()).isZero();
        } else {
            member.kill();
        }
        member.start();
        cluster.moveLeaderTo(cluster.member(0));
    }

    private void measure(int minute, List<Server> members) throws IOException {
        StringBuilder line = new StringBuilder("soak: minute " + (minute + 1));
        for (Resource resource : Resource.values()) {
            line.append("; ").append(resource.label).append(':');
            for (Server member : measuredFor(resource, members)) {
                double value = resource.of(member);
                samples.add(new Sample(minute, member, resource, value));
                line.append(' ').append(Math.round(value));
            }
        }
        CONSOLE.println(line);
    }

    private void assertLevel(SoftAssertions softly, List<Server> members) {
        for (Resource resource : Resource.values()) {
            for (Server member : measuredFor(resource, members)) {
                double second = mean(member, resource, 1);
                double last = mean(member, resource, 2);
                String line = "%s of %s, by thirds: %.1f, %.1f, %.1f"
                        .formatted(resource.label, member.name(), mean(member, resource, 0), second, last);
                CONSOLE.println(line);
                softly.assertThat(last).as(line).isPositive().isLessThanOrEqualTo(second + resource.tolerance);
            }
        }
    }

    private static void assertWithinLimit(SoftAssertions softly, Cluster cluster) throws IOException {
        for (int i = FIRST_SMALL; i < MEASURED; i++) {
            SmallMember small = SmallMember.ALL.get(i - FIRST_SMALL);
            double peak = small.peakMebibytes(cluster.member(i));
            String line = "highest resident MiB with %s: %.0f".formatted(small.engine(), peak);
            CONSOLE.println(line);
            softly.assertThat(peak).as(line).isLessThan(SmallMember.LIMIT_MEBIBYTES);
        }
    }

    private double mean(Server member, Resource resource, int third) {
        return samples.stream()
                .filter(sample -> sample.member() == member && sample.resource() == resource)
                .filter(sample -> sample.minute() * 3 / MINUTES == third)
                .mapToDouble(Sample::value)
                .average()
                .orElseThrow();
    }

    /** Every member has removed the visitors' locks and watchers, and has the same compacted history. */
    private static void assertNothingIsLeft(Cluster cluster) {
        for (Server member : cluster.members()) {
            member.await(
                    "no locks",
                    () -> member.print("get", SoakLoad.LOCKS, "--prefix").isBlank());
            member.awaitAnswer("/metrics", "\netcd_debugging_mvcc_watcher_total 0\n");
        }
        // A compaction between two members' answers makes them differ, and the last one compacts the newest revision.
        Await.that("equal hashes").untilAsserted(() -> {
            Cluster.put(cluster.member(0), "last", "x");
            assertThat(cluster.hash()).containsPattern("compacted to [1-9]");
        });
    }
}
