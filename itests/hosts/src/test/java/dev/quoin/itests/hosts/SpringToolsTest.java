package dev.quoin.itests.hosts;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Spring's test framework and its ahead-of-time processing, in an application whose own code lists its members. */
@Tag("long")
final class SpringToolsTest {
    private static final String IGNORED = "starter ignores [^:]*quoin.(member|endpoints)";

    private final int peerPort = Ports.freeWithPortBelow();

    @TempDir
    Path directory;

    @Test
    void testClassesShareAClusterOnlyIfTheyAskTo() throws IOException {
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        assertThat(HostProject.copy("spring-junit", directory)
                        .maven("test", "-DargLine=-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=" + temporary))
                .contains("Tests run: 4, Failures: 0, Errors: 0, Skipped: 0");
        assertThat(temporary).isDirectoryNotContaining("glob:**/quoin-*");
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.5.16", "4.2.0"})
    void testsLeaveTheApplicationsDataAloneAndOneProcessedJarIsMemberAndClient(String boot) throws IOException {
        HostProject shop = HostProject.copy("spring-member", directory);
        Path pom = shop.path("pom.xml");
        Files.writeString(pom, Files.readString(pom).replace("3.5.16", boot));
        if (boot.startsWith("4")) {
            for (String name : List.of("java/com/example/Places.java", "resources/META-INF/spring.factories")) {
                Path file = shop.path("src/main/" + name);
                Files.writeString(file, Files.readString(file).replace("boot.env.Environment", "boot.Environment"));
            }
        }
        Path temporary = Files.createDirectory(directory.resolve("tmp"));
        assertThat(shop.maven(
                        "package",
                        "-DargLine=-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=" + temporary,
                        "-Dspring-boot.aot.jvmArguments=-XX:TieredStopAtLevel=1 -Dcopy=builder"))
                .contains("Tests run: 5, Failures: 0, Errors: 0, Skipped: 0")
                .doesNotContainPattern(IGNORED);
        assertThat(shop.path("own")).doesNotExist();
        assertThat(temporary).isDirectoryNotContaining("glob:**/quoin-*");

        try (Program listed = Program.start(copy(shop, "--copy=app-0", "--stay"), directory.resolve("app-0.log"))) {
            listed.awaitLine("aot=true member=true visits=1 ACCEPTING_TRAFFIC");
            assertThat(Program.output(copy(shop, "--copy=app-1")))
                    .contains("aot=true member=false visits=2 ACCEPTING_TRAFFIC");
            assertThat(Program.output(copy(shop, "--copy=app-0", "--quoin.member.enabled=false")))
                    .contains("aot=true member=false visits=3 ACCEPTING_TRAFFIC");
            listed.stop();
            assertThat(listed.log()).doesNotContainPattern(IGNORED);
        }
    }

    private ProcessBuilder copy(HostProject shop, String... arguments) {
        List<String> all = new ArrayList<>(List.of(
                "-Djava.io.tmpdir=" + directory,
                "-Dspring.aot.enabled=true",
                "-jar",
                "target/shop.jar",
                "--peer-port=" + peerPort));
        all.addAll(List.of(arguments));
        return shop.java(all.toArray(String[]::new));
    }
}
