package dev.quoin.itests.operations.torture;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.itests.support.Distribution;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** The faults of a run so far: shown as they happen, and kept for the report. */
final class Journal {
    /** Surefire redirects {@code System.err} to a file, but passes the process's own on. */
    private static final PrintStream CONSOLE = new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);

    private final long seed;
    private final List<String> lines = new ArrayList<>();
    private final Map<Fault.Kind, Set<String>> bundles = new EnumMap<>(Fault.Kind.class);

    Journal(long seed) {
        this.seed = seed;
    }

    static void show(String text) {
        CONSOLE.println("torture: " + text);
    }

    void begin(Fault fault, Node node) {
        String line = "%s fault %d: %s"
                .formatted(Instant.now().truncatedTo(ChronoUnit.MILLIS), faults() + 1, fault.describe(node));
        lines.add(line);
        bundles.computeIfAbsent(fault.kind(), kind -> new TreeSet<>()).add(fault.bundle());
        show(line);
    }

    int faults() {
        return lines.size();
    }

    void showCoverage(List<String> all) {
        for (Fault.Kind kind : List.of(Fault.Kind.UPDATE, Fault.Kind.STOP)) {
            Set<String> covered = bundles.getOrDefault(kind, Set.of());
            show(kind + " covered " + covered.size() + " of " + all.size() + " bundles: " + covered);
        }
    }

    /** What a failure is reported with. */
    String report(Path logs) {
        return """
                seed %d, after these faults:
                  %s
                logs: %s
                replay: mvn%s -f itests/operations/pom.xml verify -Dtest=TortureTest -Dquoin.home=%s \
                -Dseed=%d -Dtorture.faults=%d -Dseeds.seconds=0""".formatted(
                seed, String.join("\n  ", lines), logs, Plan.FULL ? " -Dfull" : "", Distribution.HOME, seed, faults());
    }
}
