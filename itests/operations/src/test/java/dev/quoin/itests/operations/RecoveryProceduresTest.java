package dev.quoin.itests.operations;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows {@code recovery.md} on every engine. After each procedure, all members must hold every acknowledged write, and take more. */
@Tag("long")
final class RecoveryProceduresTest {

    private static final String BACKEND = "member/snap/backend";

    @TempDir
    Path directory;

    private final List<String> written = new ArrayList<>();
    private String engine;
    private Cluster cluster;
    private Server victim;

    @ParameterizedTest
    @ValueSource(strings = {"xodus", "mvstore", "rocksdb", "memory"})
    void everyProcedureWorks(String name) throws IOException {
        engine = name;
        try (Cluster started = Members.startThree(directory, this::configure)) {
            cluster = started;
            victim = cluster.member(2);
            assertWhole();
            noSpace();
            corruptMember();
            lostBackend();
            damagedWal();
            if (!engine.equals("memory")) {
                damagedBackend();
                unreadableBackend();
                tooOldWal();
            }
            lostWal();
            failingEngine();
            lostQuorumAndImport();
        }
    }

    private Server configure(Server member) {
        if (engine.equals("rocksdb")) {
            try {
                Files.copy(
                        Path.of(System.getProperty("quoin.rocksdb")),
                        Files.createDirectories(member.data().resolve("quoin.bundles"))
                                .resolve("rocksdb.jar"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        // The survivor of the lost quorum is killed, so that its store is behind its WAL.
        return (member.name().equals("m1") ? member : member.alwaysEmbedded())
                .flags("--storage-backend=" + engine, "--snapshot-count=20", "--quota-backend-bytes=2000000");
    }

    private void noSpace() throws IOException {
        Await.until(
                "NOSPACE",
                () -> victim.tryPrint("put", "large", "v".repeat(100_000)).contains("database space exceeded"));
        victim.print("compact", Long.toString(cluster.revision()));
        victim.print("defrag", "--cluster", "--command-timeout=10m");
        assertThat(victim.print("alarm", "disarm")).contains("NOSPACE");
        assertWhole();
    }

    private void corruptMember() throws IOException {
        rebuild();
        victim.awaitLine("the backend was rebuilt from another member's database");
        assertWhole();
    }

    private void lostBackend() throws IOException {
        victim.stop();
        moveAway(BACKEND);
        start("rebuilding the backend");
    }

    private void damagedBackend() throws IOException {
        victim.stop();
        for (Path file : files(BACKEND, "(?!active).*")) {
            Files.writeString(file, "malformed".repeat(1_000));
        }
        start("rebuilding the backend");
    }

    /** The user namespace takes away root's right to ignore file modes. */
    private void unreadableBackend() throws IOException {
        victim.stop();
        String program = Distribution.program("etcd").toString();
        List<Path> files = files(BACKEND, "(?!active).*");
        files.forEach(
                file -> assertThat(file.toFile().setReadable(false, false)).isTrue());
        try (Server process =
                Members.alone(victim.data(), "--storage-backend=" + engine).named(victim.name())) {
            process.command(List.of("unshare", "--map-user=1000", program)).launch();
            assertThat(process.awaitExit()).isOne();
            assertThat(process.log()).contains("permission denied");
        }
        files.forEach(file -> assertThat(file.toFile().setReadable(true)).isTrue());
        victim.startReady();
        assertThat(victim.log()).doesNotContain("rebuilding the backend");
        assertWhole();
    }

    private void damagedWal() throws IOException {
        victim.stop();
        String key = written.get(written.size() - 2);
        for (Path file : files("member/wal", ".*[.]wal")) {
            Files.writeString(
                    file, Files.readString(file, ISO_8859_1).replace(key, "x".repeat(key.length())), ISO_8859_1);
        }
        victim.launch();
        Await.until(
                "the start or its refusal",
                () -> victim.hasExited() || victim.log().contains("ready to serve"));
        if (engine.equals("memory") && victim.hasExited()) {
            // The record lies between its checkpoint and its newest snapshot.
            assertThat(victim.log()).contains("etcdutl rebuild --data-dir=" + victim.data());
            rebuild();
            victim.launch();
        }
        victim.awaitReady();
        assertThat(files("member/wal", ".*[.]broken")).isNotEmpty();
        assertWhole();
    }

    private void tooOldWal() throws IOException {
        Path old = Files.createDirectory(directory.resolve("old-wal"));
        for (Path file : files("member/wal", ".*[.]wal")) {
            Files.copy(file, old.resolve(file.getFileName()));
        }
        assertWhole();
        victim.stop();
        moveAway("member/wal");
        Files.move(old, victim.data().resolve("member/wal"));
        victim.startReady();
        assertWhole();
    }

    private void lostWal() throws IOException {
        victim.stop();
        moveAway("member/wal");
        rebuild("--member=" + victim.name());
        victim.startReady();
        assertWhole();
    }

    private void failingEngine() throws IOException {
        victim.stop();
        moveAway(BACKEND);
        victim.flags("--storage-backend=").startReady();
        assertHolds(victim, "xodus");
    }

    private void lostQuorumAndImport() throws IOException {
        write(cluster.member(0));
        cluster.member(0).kill();
        cluster.members().subList(1, 3).forEach(Server::stop);
        Server survivor = cluster.member(0).launch("--force-new-cluster");
        survivor.awaitReady();
        write(survivor);
        assertHolds(survivor, engine);
        String backup = directory.resolve("backup.db").toString();
        survivor.print("snapshot", "save", backup);
        try (Server restored = Members.embedded(directory.resolve("restored"))) {
            etcdutl("snapshot", "restore", backup, "--data-dir=" + restored.data());
            write(configure(restored).startReady());
            assertHolds(restored, engine);
            assertThat(restored.data().resolve("member/snap/db.imported")).exists();
        }
    }

    private void rebuild(String... options) throws IOException {
        etcdutl(Stream.concat(
                        Stream.of(
                                "rebuild",
                                "--data-dir=" + victim.data(),
                                "--endpoints=" + cluster.member(0).endpoint()),
                        Stream.of(options))
                .toArray(String[]::new));
    }

    private static void etcdutl(String... arguments) throws IOException {
        Output output = Etcdutl.run(arguments);
        assertThat(output.status()).as(output.text()).isZero();
    }

    private void moveAway(String path) throws IOException {
        Files.move(
                victim.data().resolve(path),
                Files.createTempDirectory(directory, "away").resolve("moved"));
    }

    private List<Path> files(String path, String names) throws IOException {
        try (Stream<Path> all = Files.walk(victim.data().resolve(path))) {
            return all.filter(file -> Files.isRegularFile(file)
                            && file.getFileName().toString().matches(names))
                    .toList();
        }
    }

    private void start(String logged) throws IOException {
        assertThat(victim.startReady().log()).contains(logged);
        assertWhole();
    }

    private void write(Server through) {
        for (int i = 0; i < 15; i++) {
            String key = "load/%04d".formatted(written.size());
            Cluster.put(through, key, "v");
            written.add(key);
        }
    }

    private void assertWhole() throws IOException {
        write(victim);
        assertThat(cluster.hash()).isNotEmpty();
        assertHolds(victim, engine);
    }

    private void assertHolds(Server member, String expectedEngine) throws IOException {
        assertThat(member.print("get", "--prefix", "load/").lines()).containsAll(written);
        assertThat(member.quoin("backend", "list")).containsPattern(expectedEngine + " +yes");
    }
}
