package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.LastRelease;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The example {@code bndrun}, resolved against the distribution's index and run by bnd's command line. */
@Tag("long")
final class BndRunTest {
    @TempDir
    Path directory;

    private ProcessBuilder java(Path place, String... arguments) {
        ProcessBuilder java = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Duser.home=" + directory);
        java.command().addAll(List.of(arguments));
        java.environment().put("HOME", directory.toString());
        return java.directory(place.toFile());
    }

    static List<Path> examples() throws IOException {
        Path today = Path.of(System.getProperty("quoin.examples"), "bndrun");
        return ReleasedProjectsTest.hasChanged("bndrun")
                ? List.of(today, LastRelease.home().resolve("examples/bndrun"))
                : List.of(today);
    }

    @Test
    void theV3ApiAloneResolvesToAMemberThatServes() throws Exception {
        Files.writeString(directory.resolve("member.bndrun"), """
                -standalone: %s
                -runfw: org.apache.felix.framework
                -runee: JavaSE-17
                -runsystempackages: sun.misc, sun.nio.ch
                -resolve: beforelaunch
                -resolve.effective: active
                -runproperties: felix.fileinstall.dir=etc, felix.fileinstall.enableConfigSave=false
                -runrequires: bnd.identity;id=dev.quoin.v3, bnd.identity;id=org.apache.felix.fileinstall
                """.formatted(
                        Features.HOME.resolve("index.xml").toUri()));
        int port = Ports.free();
        MemberSettings settings = new MemberSettings("data", "http://127.0.0.1:" + port);
        Path etc = Files.createDirectory(directory.resolve("etc"));
        write(etc.resolve(MemberSettings.MEMBER + ".cfg"), settings.member(Map.of()));
        write(etc.resolve(MemberSettings.ENDPOINT + ".cfg"), settings.endpoint(Map.of()));
        String bnd = Path.of(System.getProperty("quoin.containers"), "biz.aQute.bnd.jar")
                .toString();
        Program.output(java(directory, "-jar", bnd, "package", "--output", "member.jar", "member.bndrun"));
        try (Program run = Program.start(java(directory, "-jar", "member.jar"), directory.resolve("log"));
                Client client = new Client(port)) {
            run.awaitLine("ready to serve client requests");
            client.put("key", "1");
            assertThat(client.range("key")).containsEntry("key", "1");
        }
    }

    private static void write(Path file, Map<String, String> settings) throws IOException {
        Files.write(file, settings.entrySet().stream().map(Object::toString).toList());
    }

    @ParameterizedTest
    @MethodSource("examples")
    void resolvesLeadsItsGroupAndStopsInOrderWithItsStateKept(Path source) throws Exception {
        SystemEtcd.assumeInstalled();
        Path example = Files.createDirectories(directory.resolve("examples/bndrun"));
        Program.output(
                "cp",
                "-r",
                Features.HOME.resolve("index.xml"),
                Features.HOME.resolve("system"),
                Features.HOME.resolve("lib"),
                Features.HOME.resolve("sdk"),
                directory);
        String bnd = Path.of(System.getProperty("quoin.containers"), "biz.aQute.bnd.jar")
                .toString();
        try (Server etcd = SystemEtcd.start(directory.resolve("etcd"));
                Stream<Path> files = Files.walk(source)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path copy = example.resolve(source.relativize(file));
                Files.createDirectories(copy.getParent());
                Files.writeString(copy, Files.readString(file).replace("http://127.0.0.1:2379", etcd.endpoint()));
            }
            Path bndrun = example.resolve("singleton.bndrun");
            Files.writeString(bndrun, Files.readString(bndrun).strip() + ", bnd.identity;id=dev.quoin.config\n");
            Files.writeString(example.resolve("etc/dev.quoin.config.cfg"), "client.target = (quoin.role=remote)\n");
            etcd.print("put", "/quoin/config/app", "{}");
            Program.output(java(example, "-jar", bnd, "package", "--output", "singleton.jar", "singleton.bndrun"));
            try (ZipFile jar = new ZipFile(example.resolve("singleton.jar").toFile())) {
                assertThat(jar.stream().map(ZipEntry::getName))
                        .anyMatch(name -> name.contains("dev.quoin.client"))
                        .noneMatch(name -> name.contains("dev.quoin.server"));
            }
            Path settings = example.resolve("etc/dev.quoin.singleton.cfg");
            FileTime written = Files.getLastModifiedTime(settings);
            try (Program run = Program.start(java(example, "-jar", "singleton.jar"), directory.resolve("log"))) {
                run.awaitLine("leading the singleton group");
                assertThat(Files.getLastModifiedTime(settings)).isEqualTo(written);
                assertThat(etcd.print("get", "--prefix", "/quoin/singleton/")).contains("/quoin/singleton/jobs/");
                Await.until(
                        "the report",
                        () -> etcd.print("get", "--prefix", "/quoin/config-status/")
                                .contains("applied"));
                run.stop();
            }
            assertThat(etcd.print("lease", "list")).contains("found 0 leases");
            assertThat(example.resolve("data/quoin.config")).content().contains("/quoin/config/app=");
        }
    }
}
