package dev.quoin.compat.files;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A data directory of every format and of every release opens whole. {@code released/README.md} says what each holds.
 * {@code QuoinUpgradeTest} runs the last release itself.
 */
class ReleasedDataTest {
    private static final Path RELEASED = Path.of("src/test/resources/released").toAbsolutePath();

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvFileSource(resources = "/released/expected.txt", delimiter = ' ')
    void opensADirectoryOfFormat1(String engine, long hash, int keys, String lease) throws Exception {
        run("tar", "-xzf", RELEASED.resolve("data-" + engine + ".tar.gz").toString());
        try (Server member = member().embedded().start()) {
            assertThat(member.print("endpoint", "hashkv")).contains(", " + hash);
            assertThat(member.print("get", "", "--prefix", "--keys-only", "-w", "json"))
                    .contains("\"count\":" + keys + "}");
            assertThat(member.print("lease", "timetolive", lease, "--keys")).contains("attached keys([/leased])");
            assertThat(member.print("put", "new", "value")).isEqualTo("OK\n");
        }
    }

    @ParameterizedTest
    @CsvFileSource(resources = "/released/format2-expected.txt", delimiter = ' ')
    void opensADirectoryOfFormat2(String engine, long hash) throws Exception {
        String root = "--user=root:plum";
        run("tar", "-xzf", RELEASED.resolve("format2-" + engine + ".tar.gz").toString());
        try (Server member = member().embedded().flags("--enable-v2").start()) {
            assertThat(member.print(root, "endpoint", "hashkv")).contains(", " + hash);
            assertThat(member.print(root, "get", "/large", "--print-value-only").length())
                    .isGreaterThan(8_000_000);
            assertThat(member.print("--user=reader:fig", "get", "/k", "--prefix", "--keys-only"))
                    .startsWith("/k");
            member.awaitAnswer("/v2/keys/dir/pear", "\"key\":\"/dir/pear\"");
            assertThat(member.print(root, "put", "new", "value")).isEqualTo("OK\n");
        }
    }

    @Test
    void replacesTheMarkerFilesOfFormat2ByTheStateFile() throws Exception {
        String root = "--user=root:plum";
        run("tar", "-xzf", RELEASED.resolve("format2-upgraded.tar.gz").toString());
        try (Server member = member().embedded().start()) {
            assertThat(member.print(root, "endpoint", "hashkv")).contains(", 383490250");
            assertThat(member.print(root, "put", "new", "value")).isEqualTo("OK\n");
        }
        assertThat(directory.resolve("m/member/snap/upgraded")).doesNotExist();
        assertThat(directory.resolve("m/member/snap/state")).content().contains("\nearlier-release-until 0\n");
    }

    @Test
    void opensADirectoryOfRelease100() throws Exception {
        String root = "--user=root:plum";
        run("tar", "-xf", RELEASED.resolve("1.0.0.tar.xz").toString());
        try (Server member = member().embedded().flags("--enable-v2").start()) {
            assertThat(member.print(root, "endpoint", "hashkv")).contains(", 55959557");
            assertThat(member.tryPrint("get", "/k1")).contains("user name is empty");
            member.awaitAnswer("/v2/keys/dir/pear", "\"key\":\"/dir/pear\"");
            assertThat(member.print(root, "put", "new", "value")).isEqualTo("OK\n");
        }
    }

    @Test
    void opensADirectoryOfRelease110WithItsDeploymentAndItsArchive() throws Exception {
        run("tar", "-xf", RELEASED.resolve("1.1.0.tar.xz").toString());
        String keys = "--deploy-public-keys=" + directory.resolve("deploy.pub");
        try (Server member = member().embedded().flags("--enable-v2", keys).startReady()) {
            assertThat(member.print("endpoint", "hashkv", "--rev=12036")).contains(", 3954715584");
            member.awaitAnswer("/v2/keys/dir/pear", "\"key\":\"/dir/pear\"");
            assertThat(member.print("put", "new", "value")).isEqualTo("OK\n");
            assertThat(member.tryPrint("put", "frozen", "value")).contains("not that key");
            assertIsEncryptedWhole(member);
        }
        String from = "--from=" + directory.resolve("archive");
        assertThat(Tools.quoin("archive", "verify", from).status()).isZero();
        assertThat(Tools.quoin("archive", "get", from, "--revision=12035", "/kept")
                        .text())
                .contains("before");
    }

    @ParameterizedTest
    @ValueSource(strings = {"xodus", "rocksdb"})
    void opensADirectoryOfRelease120(String engine) throws Exception {
        run("tar", "-xf", RELEASED.resolve("1.2.0.tar.xz").toString());
        Files.move(directory.resolve(engine), directory.resolve("m"));
        if (engine.equals("rocksdb")) {
            Path bundles = Files.createDirectories(directory.resolve("m/quoin.bundles"));
            Files.copy(Path.of(System.getProperty("quoin.rocksdb")), bundles.resolve("backend.rocksdb.jar"));
        }
        try (Server member = member().embedded().flags("--enable-v2").startReady()) {
            assertThat(member.quoin("status")).contains(engine);
            assertThat(member.print("endpoint", "hashkv", "--rev=50")).contains(", 1005481767");
            member.awaitAnswer("/v2/keys/dir/pear", "\"key\":\"/dir/pear\"");
            assertThat(member.print("put", "new", "value")).isEqualTo("OK\n");
            if (engine.equals("rocksdb")) {
                assertIsEncryptedWhole(member);
            }
        }
    }

    /** Neither a deployment, an installed bundle nor anything that the release has left counts as an unknown file. */
    private void assertIsEncryptedWhole(Server member) throws Exception {
        Path keys = Files.writeString(directory.resolve("keys"), "current = k1\nk1 = " + "A".repeat(43) + "=");
        member.flags("--encryption-key-file=" + keys).restart();
        member.await("encrypted files", () -> member.quoin("status").contains("all files use the key k1"));
    }

    @ParameterizedTest
    @CsvSource({
        "1.3.0, 32, 4078471764, abd8088c0d740927",
        "1.4.0, 33, 1615486842, a2eb0b9428d96e20",
        "1.5.0, 31, 2321886864, 9f676ec3b0a41c5d"
    })
    void opensTheDirectoriesOfThreeListedMembers(String release, long revision, long hash, String idOfC)
            throws Exception {
        run("tar", "-xf", RELEASED.resolve(release + ".tar.xz").toString());
        try (Server a = listed("http", "a", 24201).launch();
                Server b = listed("http", "b", 24211).launch();
                Server c = listed("http", "c", 24221).launch()) {
            for (Server member : List.of(a, b, c)) {
                member.awaitHealthy();
                assertThat(member.print("endpoint", "hashkv", "--rev=" + revision))
                        .contains(", " + hash);
            }
            assertThat(a.print("member", "list")).hasLineCount(3).contains(idOfC + ", started, c, ");
            assertThat(c.print("put", "new", "value")).isEqualTo("OK\n");
            assertThat(b.print("get", "new")).isEqualTo("new\nvalue\n");
        }
    }

    @Test
    void opensTheEncryptedDirectoriesOfRelease200WithItsPeerCa() throws Exception {
        String root = "--user=root:plum";
        run("tar", "-xf", RELEASED.resolve("2.0.0.tar.xz").toString());
        String[] secrets = {
            "--encryption-key-file=" + directory.resolve("sample.keys"),
            "--peer-ca-key-file=" + directory.resolve("sample-ca.pem")
        };
        try (Server a = listed("https", "a", 24201).flags(secrets).launch();
                Server b = listed("https", "b", 24211).flags(secrets).launch();
                Server c = listed("https", "c", 24221).flags(secrets).launch()) {
            for (Server member : List.of(a, b, c)) {
                member.awaitReady();
                assertThat(member.print(root, "endpoint", "hashkv", "--rev=32")).contains(", 4262605680");
            }
            assertThat(a.quoin("status")).contains("xodus", "some files still need the key");
            assertThat(b.quoin("status")).contains("mvstore");
            assertThat(c.quoin("status")).contains("memory");
            assertThat(a.print(root, "member", "list")).hasLineCount(3).contains("89e2f15d529ae836, started, c, ");
            assertThat(c.tryPrint("put", "new", "value")).contains("user name is empty");
            assertThat(c.print(root, "put", "new", "value")).isEqualTo("OK\n");
            assertThat(b.print(root, "get", "new")).isEqualTo("new\nvalue\n");
        }
    }

    /** The peer URLs are stored in the directories. */
    private Server listed(String scheme, String name, int peerPort) {
        String host = scheme + "://127.0.0.1:";
        return Server.of(Server.Kind.QUOIN, directory.resolve(name))
                .embedded()
                .named(name)
                .peerUrl(host + peerPort)
                .listedIn("a=" + host + "24201,b=" + host + "24211,c=" + host + "24221");
    }

    @Test
    void aDirectoryOfRelease150WaitsForTheProvidersThatWroteIt() throws Exception {
        run("tar", "-xf", RELEASED.resolve("1.5.0.tar.xz").toString());
        run("cp", "-R", "sealed", "m");
        try (Server member = member().embedded().launch()) {
            member.await(
                    "the name of the provider",
                    () -> member.tryQuoin("status").text().contains("atrest"));
        }
        run("diff", "-r", "sealed/member", "m/member");
    }

    private Server member() {
        return Server.of(Server.Kind.QUOIN, directory.resolve("m"));
    }

    private void run(String... command) throws Exception {
        Program.output(new ProcessBuilder(command).directory(directory.toFile()));
    }
}
