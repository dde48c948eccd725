package dev.quoin.compat.hardship;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Wherever etcd serves, Quoin serves; it breaks none of etcd's rules; and it recovers with no more steps.
 *
 * <p>Clients put, get, watch, grant leases and ask for {@code /health} at every member. A {@link Row} fails if:
 *
 * <ul>
 *   <li>etcd serves a kind of request at a member, and Quoin does not within 90 s. Nothing is required once two of
 *       etcd's members have ended.
 *   <li>Quoin's history has a lost write, a stale read, a refused write that took effect, a gap in a watch, or a lease
 *       that ended early.
 *   <li>Quoin refuses a request of the row's load, ends a watcher that reads, or lets a lease expire that is being
 *       renewed.
 *   <li>Quoin needs more of these steps than etcd: end the trouble; restart ended members; compact, defragment and
 *       disarm; replace the member.
 * </ul>
 */
@Tag("long")
@Isolated
class HardshipTest {

    private static final Path TABLE = Path.of("target", "hardship.txt");
    private static final String LEGEND =
            "Served at the leader and the two followers, of which the last has a follower's trouble:"
                    + " Put, Get, Serializable get, Watch, Lease grant, Health";

    /** With {@code -Doracle} both sides are etcd: a row that fails then is a fault of the test. */
    private static final Kind TESTED = System.getProperty("oracle") == null ? Kind.QUOIN : Kind.ETCD;

    @TempDir
    private Path directory;

    private final List<String> table = new ArrayList<>(List.of(LEGEND, Trial.LINE.formatted("", "etcd", "Quoin", "")));
    private final List<Side> sides = new ArrayList<>();

    /** The setup of the running sides, while they are fit for another row. */
    private Side.@Nullable Setup reusable;

    @TestFactory
    Stream<DynamicTest> quoinIsNeverWorseThanEtcd() {
        Pattern selected = Pattern.compile(System.getProperty("rows", ""));
        List<Row> rows = Row.all().stream()
                .filter(row -> selected.matcher(row.name()).lookingAt())
                .toList();
        assertThat(rows).as("rows that begin with %s", selected).isNotEmpty();
        return rows.stream().map(row -> DynamicTest.dynamicTest(row.name(), () -> run(row)));
    }

    private void run(Row row) throws IOException, InterruptedException {
        long begun = System.nanoTime();
        int heading = table.size();
        table.add(row.name());
        String outcome = "FAILED";
        try {
            if (reusable != row.setup()) {
                startSides(row);
            }
            reusable = null;
            try (Trial trial = new Trial(sides.get(0), sides.get(1), row.name(), table::add)) {
                trial.begin();
                row.script().run(trial, row.target());
                assertThat(trial.finish())
                        .as("faults in %s; the members' logs are in target/cluster", row.name())
                        .isEmpty();
            }
            reusable = row.setup();
            outcome = "passed";
        } finally {
            long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begun);
            table.set(heading, row.name() + ": " + outcome + ", " + seconds + " s");
            Files.write(TABLE, table);
        }
    }

    private void startSides(Row row) throws IOException {
        reusable = null;
        closeSides();
        String name = row.name().replace('/', '-');
        sides.add(Side.of(directory.resolve(name + "-etcd"), Kind.ETCD));
        sides.add(Side.of(directory.resolve(name + "-quoin"), TESTED));
        Trial.onBoth(sides.get(0), sides.get(1), side -> side.start(row.setup()));
    }

    private void closeSides() throws IOException {
        List<Side> closing = List.copyOf(sides);
        sides.clear();
        if (closing.size() == 2) {
            Trial.onBoth(closing.get(0), closing.get(1), Side::close);
        }
    }

    @AfterEach
    void printTable() throws IOException {
        table.forEach(System.out::println);
        closeSides();
    }
}
