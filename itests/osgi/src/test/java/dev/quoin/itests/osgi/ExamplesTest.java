package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.KarafJava;
import dev.quoin.itests.support.OwnProviders;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The example projects, built by Maven outside the checkout from what {@code mvn install} has installed. */
@Tag("felix")
final class ExamplesTest {
    private static final boolean FULL = Boolean.getBoolean("full");
    private static final String TEST =
            "MAVEN_OPTS=\"${MAVEN_OPTS:-} %1$s\" mvn -ntp test -DargLine=%1$s ".formatted("-XX:TieredStopAtLevel=1");
    private static final String PASSED = "Tests run: 1, Failures: 0, Errors: 0, Skipped: 0";

    @TempDir
    Path folder;

    static List<String> containers() {
        return FULL ? List.of("felix", "equinox", "karaf") : List.of("felix");
    }

    @ParameterizedTest
    @MethodSource("containers")
    void aBundleIsTestedWithPaxExam(String container) throws Exception {
        copy("pax-exam");
        String options = container.equals("karaf") ? KarafJava.paxExamOptions() : "-Dquoin.container=" + container;
        assertThat(new Shell(folder).run(TEST + options)).contains(PASSED);
    }

    /** The version of the project's junit-jupiter, and where it stands relative to quoin-junit. */
    static List<String> jupiters() {
        return FULL
                ? List.of(
                        "5.10.2 after", "5.10.2 before", "5.14.5 after", "5.14.5 before", "6.1.3 after", "5.14.5 none")
                : List.of("5.10.2 after");
    }

    @ParameterizedTest
    @MethodSource("jupiters")
    @Tag("long")
    void theExtensionWorksWithTheProjectsOwnJupiter(String jupiter) throws Exception {
        copy("junit");
        String[] versionAndPlace = jupiter.split(" ", -1);
        String order =
                switch (versionAndPlace[1]) {
                    case "before" -> "$2$1";
                    case "after" -> "$1$2";
                    default -> "$1";
                };
        Path pom = folder.resolve("pom.xml");
        Files.writeString(
                pom,
                Files.readString(pom)
                        .replaceFirst("(?s)(<dependency>.*?</dependency>)(\\s*<dependency>.*?</dependency>)", order));
        assertThat(new Shell(folder).run(TEST + "-Djupiter.version=" + versionAndPlace[0]))
                .contains(PASSED)
                .doesNotContain("CloseableResource", "org.junit.jupiter.engine");
    }

    /** Runs the manual's commands. The project then gets the manual's wrapper, which must build without a change of a pom. */
    @Test
    @Tag("long")
    void theArchetypeGivesATestedBundleAndADistributionThatServes() throws Exception {
        String page = Files.readString(Path.of(System.getProperty("quoin.docs"), "write-your-own-bundle.md"));
        int from = page.indexOf("mvn -B archetype:generate");
        String commands = page.substring(from, page.indexOf("```", from));
        Shell shell = new Shell(folder);
        assertThat(shell.run(commands)).contains("Running org.acme.counter.test.VisitsTest", PASSED);
        for (String pom : List.of("pom.xml", "bundle/pom.xml", "distribution/pom.xml")) {
            assertThat(folder.resolve("counter").resolve(pom))
                    .content()
                    .contains("org.acme", "0.1.0")
                    .doesNotContain("com.example");
        }

        Files.copy(OwnProviders.wrapperSource(), folder.resolve("counter/bundle/src/main/java/TimedLogs.java"));
        assertThat(shell.run("mvn -f counter package && tar xzf counter/distribution/target/counter-etcd-0.1.0.tar.gz"))
                .contains(PASSED);
        try (Server member = Server.of(Server.Kind.QUOIN, folder.resolve("data"))
                        .program(folder.resolve("counter-etcd-0.1.0/bin/etcd"))
                        .start();
                Client client = new Client(member.clientPort())) {
            client.putWhenServed("key", "v");
            member.awaitLine(OwnProviders.WRAPPER_LINE);
            assertThat(member.quoin("bundles")).containsPattern("counter +0\\.1\\.0 +running");
        }
    }

    @Test
    void thePageOnTestingShowsTheExample() throws IOException {
        String test = Files.readString(example("pax-exam/src/test/java/com/example/visits/test/VisitsTest.java"));
        assertThat(Path.of(System.getProperty("quoin.docs"), "testing.md"))
                .content()
                .contains(test.substring(test.indexOf("@RunWith")));
    }

    private void copy(String name) throws IOException {
        CustomDistributionTest.copy(example(name), folder);
    }

    private static Path example(String name) {
        return Path.of(System.getProperty("quoin.examples"), name);
    }
}
