package dev.quoin.itests.hosts;

import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Quoin on a Windows JDK under Wine. A pass does not prove Windows: Wine has no Unix sockets, lets locked files be read,
 * and has its own {@code cmd.exe}.
 *
 * <p>Wine has no virus scanner either. The test covers:
 *
 * <ul>
 *   <li>the client with TLS, login, watch, lease and lock
 *   <li>the JUnit kit with the three included storage engines, defragmentation, a kill, and a follower that receives a
 *       snapshot
 *   <li>an embedded member that restarts on its data
 *   <li>the Pax Exam kit in Felix, Equinox and Karaf, and the KAR file in a Karaf that {@code karaf.bat} starts
 *   <li>the four scripts, with a backup, a restore and log rotation
 * </ul>
 */
@Tag("long")
@Timeout(1_200)
final class WindowsTest {
    private static final String CLASS_PATH = "target\\classes;target\\test-classes;target\\dependency\\*";

    @TempDir
    static Path shared;

    private static Wine wine;
    private static HostProject portable;

    @TempDir
    Path directory;

    @BeforeAll
    static void createPrefix() throws Exception {
        wine = Wine.create(shared);
    }

    @AfterAll
    static void endProcesses() throws IOException {
        if (wine != null) {
            wine.close();
        }
    }

    @Test
    void theJunitKitAndTheClientRun() throws Exception {
        assertThat(runPortable("ClusterTest")).contains(" 2 tests successful");
        assertThat(temporary()).isDirectoryNotContaining("glob:**/quoin*");
    }

    @Test
    void anEmbeddedMemberRuns() throws Exception {
        assertThat(runPortable("EmbeddedTest")).contains(" 1 tests successful");
    }

    @Test
    void theScriptsRun() throws Exception {
        Program.output("cp", "-r", Distribution.HOME, home());
        assertThat(runPortable("ScriptsTest")).containsPattern(" [12] tests successful");
    }

    @Test
    void thePaxExamKitRunsInEveryContainer() throws Exception {
        HostProject example = compile(HostProject.copy(Path.of("../../distribution/examples/pax-exam"), directory));
        for (String container : new String[] {"felix", "equinox", "karaf"}) {
            Wine windows = container.equals("karaf") ? wine.onJava17() : wine;
            String output = windows.java(
                    example.path(""),
                    "-Dquoin.container=" + container,
                    "-Dmaven.repo.local=" + Wine.path(HostProject.repository()),
                    "-Djava.io.tmpdir=" + Wine.path(temporary()),
                    "-cp",
                    CLASS_PATH,
                    "org.junit.runner.JUnitCore",
                    "com.example.visits.test.VisitsTest");
            assertThat(output).as(container).contains("OK (1 test)");
            assertThat(temporary()).as(container).isDirectoryNotContaining("glob:**/quoin*");
        }
    }

    @Test
    void karafInstallsTheArchive() throws Exception {
        String url = "http://127.0.0.1:" + Ports.free();
        Path karaf = unpackKaraf();
        String data = "data-dir = ${karaf.base}/quoin-data\n";
        Files.writeString(karaf.resolve("etc/dev.quoin.member.cfg"), data + "advertise-client-urls = " + url + "\n");
        Files.writeString(
                karaf.resolve("etc/dev.quoin.endpoint.cfg"),
                data + "listen-client-urls = " + url + "\nlisten-peer-urls = http://127.0.0.1:" + Ports.free() + "\n");
        Files.copy(
                Distribution.HOME.resolveSibling("quoin-" + HostProject.quoinVersion() + "-karaf.kar"),
                karaf.resolve("deploy/quoin.kar"));

        ProcessBuilder command = wine.onJava17().command(karaf, "wine", "cmd", "/c", "bin\\karaf.bat", "server");
        command.environment().put("EXTRA_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        try (Program server = Program.start(command, directory.resolve("karaf.out"))) {
            Await.until(
                    Duration.ofMinutes(10), server::tail, () -> server.hasExited() || Http.succeeds(url + "/readyz"));
            assertThat(server.isAlive()).as(server.tail()).isTrue();
            Http.send("POST", url + "/v3/kv/put", "{\"key\":\"YQ==\",\"value\":\"Yg==\"}");
            assertThat(Http.send("POST", url + "/v3/kv/range", "{\"key\":\"YQ==\"}")
                            .body())
                    .contains("Yg==");
            assertThat(karaf.resolve("quoin-data/member/wal")).isNotEmptyDirectory();
        } finally {
            wine.close();
        }
    }

    /** Returns a Karaf that downloads nothing, and listens on none of its fixed ports. */
    private Path unpackKaraf() throws IOException {
        Path karaf = Files.createDirectory(directory.resolve("karaf"));
        String archive = "org/apache/karaf/apache-karaf/%1$s/apache-karaf-%1$s.tar.gz"
                .formatted(System.getProperty("karaf.version"));
        Program.output("tar", "-xzf", HostProject.repository().resolve(archive), "--strip-components=1", "-C", karaf);
        Files.writeString(
                karaf.resolve("etc/org.ops4j.pax.url.mvn.cfg"), "\norg.ops4j.pax.url.mvn.offline = true\n", APPEND);
        Path features = karaf.resolve("etc/org.apache.karaf.features.cfg");
        Files.writeString(features, Files.readString(features).replaceAll("(?m)^ +(ssh|management)/.*\\R", ""));
        return karaf;
    }

    private String runPortable(String test) throws Exception {
        if (portable == null) {
            portable = compile(HostProject.copy("portable", shared));
        }
        return wine.java(
                portable.path(""),
                "-Dquoin.home=" + Wine.path(home()),
                "-Djava.io.tmpdir=" + Wine.path(temporary()),
                "-cp",
                CLASS_PATH,
                "org.junit.platform.console.ConsoleLauncher",
                "execute",
                "--disable-ansi-colors",
                "--select-class=com.example." + test);
    }

    private static HostProject compile(HostProject project) throws IOException {
        project.maven("test-compile", "org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies");
        return project;
    }

    private Path home() {
        return directory.resolve("Quoin (x64)");
    }

    /** The temporary directory of many Windows users has a space in its path. */
    private Path temporary() throws IOException {
        return Files.createDirectories(directory.resolve("First Last"));
    }
}
