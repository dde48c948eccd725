package dev.quoin.itests.support;

import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The Java 17 or 21 on which tests start Karaf, because Karaf 4.4 does not start on Java 25. */
public final class KarafJava {
    private static final List<Integer> VERSIONS = List.of(17, 21);
    private static final Path INSTALLED = Path.of("/usr/lib/jvm");
    private static final String MISSING =
            "Karaf needs Java 17 or 21: install one in /usr/lib/jvm, or set JAVA_17_HOME or JAVA_21_HOME";

    private KarafJava() {}

    /** Without such a Java, the calling test is skipped in a plain build, and fails in any other. */
    public static Path home() throws IOException {
        for (int version : VERSIONS) {
            Optional<Path> home = find(version);
            if (home.isPresent()) {
                return home.get();
            }
        }
        assumeFalse(PlainBuild.isRunning(), MISSING);
        throw new AssertionError(MISSING);
    }

    /** Maven's options for a project that tests with Pax Exam, which starts Karaf with the Java of the test. */
    public static String paxExamOptions() throws IOException {
        return "-Dquoin.container=karaf '-Djvm=" + home().resolve("bin/java") + "'";
    }

    private static Optional<Path> find(int version) throws IOException {
        String named = System.getenv("JAVA_" + version + "_HOME");
        if (named != null && !named.isEmpty()) {
            return Optional.of(Path.of(named));
        }
        if (Files.isDirectory(INSTALLED)) {
            try (Stream<Path> homes = Files.list(INSTALLED)) {
                for (Path home : homes.sorted().toList()) {
                    Path release = home.resolve("release");
                    if (Files.exists(release) && Files.readString(release).contains("JAVA_VERSION=\"" + version)) {
                        return Optional.of(home);
                    }
                }
            }
        }
        return Optional.empty();
    }
}
