package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.client.Keys;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.HashKVRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.SnapshotRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The separate bundle {@code backend.rocksdb} with the built distribution. */
@Tag("long")
final class RocksDbTest {

    private static final Path JAR = Path.of(System.getProperty("quoin.rocksdb"));
    private static final String REFUSAL = "storage engine rocksdb has no native library for this system";
    private static final RangeRequest LOAD =
            Keys.rangeOfPrefix(Keys.of("load/")).build();

    @TempDir
    Path directory;

    private final List<String> written = new ArrayList<>();

    @Test
    void oneDeploymentMovesAServingMemberToItAndAnotherBack() throws IOException {
        Deployer deployer = new Deployer(directory);
        try (Server member =
                deployer.trustedBy(Members.alone(directory.resolve("data"))).startReady()) {
            deployer.use("--endpoints=" + member.endpoint());
            assertThat(deployer.fails(
                            "apply", deployer.text("{bundles: [" + withoutLibraries() + "], engine: rocksdb}")))
                    .contains(REFUSAL);

            applyUnderLoad(deployer, member, "{bundles: [" + JAR + "], engine: rocksdb, trial: 1s}");
            assertThat(deployer.succeeds("status", "--check")).doesNotContain("xodus");
            String hash = hash(member, 2);
            member.kill();
            assertThat(etcdutl("hashkv", "--rev=2", member.data())).contains(hash + ",");
            assertHolds(member.startReady(), "rocksdb");

            applyUnderLoad(deployer, member, "{engine: xodus, trial: 1s}");
            assertHolds(member, "xodus");
            assertThat(member.quoin("bundles")).doesNotContain("rocksdb");
        }
    }

    @Test
    void theBundleIsUpdatedUnderReadersAndTheOfflineToolsOpenItsStore() throws IOException {
        try (Server member = alone(JAR).startReady();
                Client client = new Client(member)) {
            for (int i = 0; i < 24; i++) {
                client.put("load/" + i, "v".repeat(1 << 20));
            }
            String hash = hash(member, 0);
            for (int update = 1; update <= 2; update++) {
                // The client stops reading, so the member keeps its snapshot open.
                Await.answer(
                        "a snapshot",
                        () -> client.maintenance()
                                .snapshot(SnapshotRequest.getDefaultInstance())
                                .next());
                updateUnderScans(member, client, version("9.0." + update));
                // A full collection would unload the previous library.
                Program.output("jcmd", member.pid(), "GC.class_histogram");
                assertThat(hash(member, 0)).isEqualTo(hash);
            }
            member.quoin("defrag");
            member.stop();
            assertThat(member.wholeLog()).doesNotContain("A fatal error has been detected");

            etcdutl("defrag", "--data-dir=" + member.data());
            assertThat(etcdutl("hashkv", member.data())).contains(hash + ",");
            etcdutl("write-back", "--data-dir=" + member.data());
            assertThat(etcdutl("hashkv", member.data().resolve("member/snap/db")))
                    .contains(hash + ",");
        }
    }

    @Test
    void aMemberWithoutTheNativeLibrarySaysSoAndExits() throws IOException {
        try (Server member = alone(withoutLibraries()).launch()) {
            assertThat(member.awaitExit()).isOne();
            assertThat(member.log()).contains(REFUSAL);
        }
    }

    private Server alone(Path jar) throws IOException {
        Path data = directory.resolve("data");
        Files.copy(jar, Files.createDirectories(data.resolve("quoin.bundles")).resolve(JAR.getFileName()));
        return Members.alone(data, "--storage-backend=rocksdb");
    }

    private static void updateUnderScans(Server member, Client client, Path jar) {
        CompletableFuture<Output> update = CompletableFuture.supplyAsync(
                () -> member.tryQuoin("bundle", "update", "backend.rocksdb", jar.toString()));
        Await.that("the end of the update")
                .pollInterval(Duration.ofMillis(50))
                .ignoreException(StatusRuntimeException.class)
                .until(() -> {
                    client.maintenance().hashKV(HashKVRequest.getDefaultInstance());
                    return update.isDone();
                });
        assertThat(update.join().status()).as(update.join().text()).isZero();
    }

    private void applyUnderLoad(Deployer deployer, Server member, String yaml) throws IOException {
        String file = deployer.text(yaml);
        CompletableFuture<String> apply = CompletableFuture.supplyAsync(() -> deployer.succeeds("apply", file));
        Await.that("the end of the command")
                .pollInterval(Duration.ofMillis(100))
                .until(() -> {
                    String key = "load/" + written.size();
                    Cluster.put(member, key, "v");
                    written.add(key);
                    return apply.isDone();
                });
        assertThat(apply.join()).contains("runs on 1 of 1");
    }

    private void assertHolds(Server member, String engine) throws IOException {
        assertThat(member.quoin("backend", "list")).containsPattern(engine + " +yes");
        try (Client client = new Client(member)) {
            assertThat(Await.answer("the keys", () -> client.keyValues().range(LOAD))
                            .getKvsList())
                    .map(entry -> entry.getKey().toStringUtf8())
                    .containsExactlyInAnyOrderElementsOf(written);
        }
    }

    /** @param revision 0 for the newest */
    private static String hash(Server member, long revision) {
        try (Client client = new Client(member)) {
            HashKVRequest request =
                    HashKVRequest.newBuilder().setRevision(revision).build();
            return Integer.toUnsignedString(
                    Await.answer("the hash", () -> client.maintenance().hashKV(request))
                            .getHash());
        }
    }

    private static String etcdutl(Object... arguments) throws IOException {
        return Program.output(Stream.concat(Stream.of(Distribution.program("etcdutl")), Stream.of(arguments))
                .toArray());
    }

    private Path withoutLibraries() throws IOException {
        Path copy = Files.copy(JAR, directory.resolve("without.jar"));
        try (FileSystem jar = FileSystems.newFileSystem(copy);
                Stream<Path> files = Files.list(jar.getPath("/"))) {
            for (Path file : files.filter(name -> name.toString().startsWith("/librocksdbjni"))
                    .toList()) {
                Files.delete(file);
            }
        }
        return copy;
    }

    private Path version(String version) throws IOException {
        Path copy = Files.copy(JAR, directory.resolve(version + ".jar"));
        try (FileSystem jar = FileSystems.newFileSystem(copy)) {
            Path manifest = jar.getPath("META-INF/MANIFEST.MF");
            Files.writeString(
                    manifest,
                    Files.readString(manifest).replaceFirst("Bundle-Version: .*", "Bundle-Version: " + version));
        }
        return copy;
    }
}
