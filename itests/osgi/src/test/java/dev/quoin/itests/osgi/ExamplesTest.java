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
import org.junit.jupiter.params.provider.ValueSource;

/** The example projects, built by Maven outside the checkout from what {@code mvn install} has installed. */
@Tag("felix")
final class ExamplesTest {
    private static final String QUICK =
            "MAVEN_OPTS=\"${MAVEN_OPTS:-} %1$s -XX:+UseSerialGC -DargLine=%1$s\"".formatted("-XX:TieredStopAtLevel=1");
    private static final String TEST = QUICK + " mvn -ntp test ";
    private static final String PASSED = "Tests run: 1, Failures: 0, Errors: 0, Skipped: 0";

    @TempDir
    Path folder;

    @Test
    void aBundleIsTestedWithPaxExam() throws Exception {
        copy("pax-exam");
        assertThat(new Shell(folder).run(TEST + "-Dquoin.container=felix")).contains(PASSED);
    }

    @Test
    @Tag("long")
    void aBundleIsTestedWithPaxExamInEquinoxAndKaraf() throws Exception {
        copy("pax-exam");
        for (String options : List.of("-Dquoin.container=equinox", KarafJava.paxExamOptions())) {
            assertThat(new Shell(folder).run(TEST + options)).as(options).contains(PASSED);
        }
    }

    /** The project names junit-jupiter after quoin-junit, so that Maven would prefer the versions of the latter. */
    @ParameterizedTest
    @ValueSource(strings = {"5.10.2", "6.1.3", "none"})
    @Tag("long")
    void theExtensionWorksWithTheProjectsOwnJupiter(String version) throws Exception {
        copy("junit");
        if (version.equals("none")) {
            Path pom = folder.resolve("pom.xml");
            Files.writeString(
                    pom,
                    Files.readString(pom)
                            .replaceFirst("(?s)(<dependency>.*?</dependency>)\\s*<dependency>.*?</dependency>", "$1"));
        }
        assertThat(new Shell(folder).run(TEST + "-Djupiter.version=" + version))
                .contains(PASSED)
                .doesNotContain("CloseableResource", "org.junit.jupiter.engine");
    }

    /** Runs the manual's commands. The project also gets the manual's wrapper, which must build without a change of a pom. */
    @Test
    @Tag("long")
    void theArchetypeGivesATestedBundleAndADistributionThatServes() throws Exception {
        String page = Files.readString(Path.of(System.getProperty("quoin.docs"), "write-your-own-bundle.md"));
        int from = page.indexOf("mvn -B archetype:generate");
        String commands = page.substring(from, page.indexOf("```", from))
                .replace("mvn package", "cp '" + OwnProviders.wrapperSource() + "' bundle/src/main/java; mvn package");
        Shell shell = new Shell(folder);
        assertThat(shell.run("export " + QUICK + "\n" + commands))
                .contains("Running org.acme.counter.test.VisitsTest", PASSED);
        for (String pom : List.of("pom.xml", "bundle/pom.xml", "distribution/pom.xml")) {
            assertThat(folder.resolve("counter").resolve(pom))
                    .content()
                    .contains("org.acme", "0.1.0")
                    .doesNotContain("com.example");
        }

        shell.run("tar xzf counter/distribution/target/counter-etcd-0.1.0.tar.gz");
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
        Trees.copy(example(name), folder);
    }

    private static Path example(String name) {
        return Path.of(System.getProperty("quoin.examples"), name);
    }
}
