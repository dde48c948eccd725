package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Two engines on libraries from Maven Central, which Maven builds and tests as their authors would. The example's engine embeds LMDB, and
 * the other imports SQLite's bundle.
 */
@Tag("long")
final class DeployRealEnginesTest {
    private static final Path REPOSITORY = Path.of(System.getProperty("maven.repo.local", ""));
    private static final String ROLE = "r".repeat(600);

    @TempDir
    static Path project;

    @TempDir
    Path directory;

    @BeforeAll
    static void buildAndPassTheContract() throws IOException {
        Path example = Path.of("../../distribution/examples/own-bundles");
        Files.writeString(
                project.resolve("pom.xml"),
                Files.readString(example.resolve("pom.xml"))
                        .replaceFirst(
                                "(?s)<modules>.*</modules>",
                                "<modules><module>lmdb</module><module>sqlite</module></modules>"));
        Program.output("cp", "-R", example.resolve("lmdb"), "projects/sqlite", project);
        assertThat(Program.output("mvn", "-B", "-ntp", "-Dmaven.repo.local=" + REPOSITORY, "-f", project, "package"))
                .contains("LmdbTest", "LmdbCrashTest", "SqliteTest", "SqliteCrashTest")
                .doesNotContainPattern("Skipped: [1-9]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lmdb", "sqlite"})
    void isDeployedAndInstalledAndTheOfflineToolsOpenItsStore(String engine) throws IOException {
        Deployer deployer = new Deployer(directory);
        try (Server member =
                deployer.trustedBy(Members.alone(directory.resolve("data"))).startReady()) {
            deployer.use("--endpoints=" + member.endpoint());
            member.print("role", "add", ROLE);
            deployUpdateAndLeave(deployer, member, engine);

            member.quoin(Stream.concat(Stream.of("bundle", "install"), jars(engine, "3.0.0").stream())
                    .toArray(String[]::new));
            member.quoin("backend", "switch", engine);
            member.print("role", "add", ROLE + "2");
            member.print("put", "large", "v".repeat(100_000));
            member.quoin("defrag");
            assertThat(member.print("role", "list").lines()).containsExactly(ROLE, ROLE + "2");
            String hash = member.print("endpoint", "hashkv").split(", ", -1)[1].strip();
            member.stop();
            assertThat(Program.output(Distribution.program("etcdutl"), "hashkv", member.data()))
                    .contains(hash + ",");
            assertThat(member.wholeLog()).doesNotContain("rebuilding the backend");
        }
    }

    private void deployUpdateAndLeave(Deployer deployer, Server member, String engine) throws IOException {
        try (Load load = new Load(member)) {
            for (String version : List.of("1.0.0", "2.0.0")) {
                deployer.succeeds(
                        "apply",
                        deployer.text("{bundles: " + jars(engine, version) + ", engine: " + engine + ", trial: 1s}"));
                load.awaitMore(50);
                assertThat(member.quoin("bundles")).containsPattern(engine + " +" + version);
            }
            member.kill();
            assertThat(member.startReady().quoin("backend", "list")).containsPattern(engine + " +yes");
            load.awaitMore(50);
            deployer.succeeds("apply", deployer.text("{engine: xodus, trial: 1s}"));
            Map<String, String> acknowledged = load.finish();
            assertThat(load.errors()).isEmpty();
            assertThat(load.stored(0)).containsAllEntriesOf(acknowledged);
            assertThat(member.quoin("backend", "list"))
                    .containsPattern("xodus +yes")
                    .doesNotContain(engine);
        }
    }

    /** Returns the engine's jar with this version, and the library's if that is a bundle of its own. */
    private List<String> jars(String engine, String version) throws IOException {
        Path jar = Files.copy(
                project.resolve(engine + "/target/" + engine + "-1.0.0.jar"), directory.resolve(version + ".jar"));
        try (FileSystem content = FileSystems.newFileSystem(jar)) {
            Path manifest = content.getPath("META-INF/MANIFEST.MF");
            Files.writeString(
                    manifest,
                    Files.readString(manifest).replaceFirst("Bundle-Version: .*", "Bundle-Version: " + version));
        }
        List<String> jars = new ArrayList<>(List.of(jar.toString()));
        if (engine.equals("sqlite")) {
            String library = Files.readString(project.resolve("sqlite/pom.xml"))
                    .replaceFirst("(?s).*sqlite-jdbc</artifactId>\\s*<version>([^<]+).*", "$1");
            jars.add(REPOSITORY
                    .resolve("org/xerial/sqlite-jdbc/" + library + "/sqlite-jdbc-" + library + ".jar")
                    .toString());
        }
        return jars;
    }
}
