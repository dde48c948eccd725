package dev.quoin.compat.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Takes encrypted members through their whole life, and searches all their files for markers after each step. */
@Tag("long")
class EncryptionTest {

    /** In every key, value and name that the test writes. */
    static final String MARKER = "MaRkEr";

    private static final String BCRYPT_HASH = "$2a$10$";
    private static final String VALUE = (MARKER + "-value ").repeat(80);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private int written;

    private Path keyFile() {
        return directory.resolve("keys");
    }

    private String keyFlag() {
        return "--encryption-key-file=" + keyFile();
    }

    private static String key(String name) {
        return Base64.getEncoder().encodeToString(name.repeat(16).getBytes(ISO_8859_1));
    }

    private void keys(String current, String... names) throws IOException {
        Files.writeString(
                keyFile(),
                Stream.of(names)
                        .map(name -> name + " = " + key(name) + "\n")
                        .collect(Collectors.joining("", "current = " + current + "\n", "")));
    }

    @Test
    void noStepOfAClustersLifeWritesClearText() throws IOException {
        keys("k1", "k1");
        try (Cluster cluster = Cluster.of(
                        directory.resolve("cluster"), Collections.nCopies(3, Kind.QUOIN), this::configure)
                .start()) {
            try {
                live(cluster);
            } catch (IOException | AssertionError e) {
                throw new AssertionError(e.getMessage() + cluster.logs(), e);
            }
        }
    }

    /** The members are processes, because only {@code bin/etcd} has native cryptography. */
    private void configure(Server member) {
        member.flags(keyFlag(), "--snapshot-count=100", "--strict-reconfig-check=false");
    }

    private void live(Cluster cluster) throws IOException {
        Server first = cluster.member(0);
        write(first, 300);
        succeeds(cluster.etcdctl(first, "role", "add", MARKER + "-role"));
        succeeds(cluster.etcdctl(first, "user", "add", MARKER + "-user:" + MARKER + "-password"));
        check(cluster, "writes");

        succeeds(cluster.etcdctl(first, "compact", "--physical", Long.toString(cluster.revision())));
        first.quoin("defrag");
        check(cluster, "compaction");

        catchUp(cluster, cluster.member(1), "sending entries from the WAL");
        check(cluster, "catch-up by log");

        // A leader sends its store once a rewrite has deleted its old WAL.
        succeeds(cluster.etcdctl(first, "del", "--prefix", MARKER + "-large-"));
        succeeds(cluster.etcdctl(first, "compact", "--physical", Long.toString(cluster.revision())));
        write(first, 1);
        first.quoin("rewrite");
        Server replaced = cluster.member(2);
        cluster.remove(replaced, first);
        cluster.forget(replaced);
        Server added = cluster.add(Kind.QUOIN, first);
        assertThat(added.wholeLog()).contains("received and saved database snapshot");
        check(cluster, "a replaced member's catch-up by snapshot");

        first.quoin("backend", "switch", "mvstore");
        write(first, 10);
        check(cluster, "a switch of the engine");

        restore(cluster);
        rebuild(cluster, added);
        check(cluster, "a rebuild");

        changeKey(cluster);
        check(cluster, "a new key");
        for (Server member : cluster.members()) {
            assertThat(member.wholeLog())
                    .doesNotContain(key("k1"), key("k2"), "encrypted file is damaged", "a provider demands it");
        }
    }

    /** More is written than the leader keeps in memory, and less than its store has. */
    private void catchUp(Cluster cluster, Server follower, String leadersLine) throws IOException {
        Server leader = cluster.member(0);
        cluster.moveLeaderTo(leader);
        writeLarge(leader, 30);
        cluster.hash();
        follower.kill();
        writeLarge(leader, 24);
        write(leader, 150);
        follower.start();
        cluster.hash();
        assertThat(leader.wholeLog()).contains(leadersLine);
    }

    private void restore(Cluster cluster) throws IOException {
        Path snapshot = directory.resolve("snapshot.db");
        succeeds(cluster.etcdctl(cluster.member(0), "snapshot", "save", snapshot.toString()));
        assertThat(hasClearText(snapshot)).as("a saved snapshot is etcd's").isTrue();
        try (Server restored = Server.of(Kind.QUOIN, directory.resolve("restored"))
                .alwaysEmbedded()
                .flags(keyFlag())) {
            succeeds(Etcdutl.run(
                    "snapshot",
                    "restore",
                    snapshot.toString(),
                    keyFlag(),
                    "--data-dir=" + restored.data(),
                    "--name=" + restored.name(),
                    "--initial-cluster=" + restored.name() + "=" + restored.peerUrl(),
                    "--initial-advertise-peer-urls=" + restored.peerUrl()));
            assertThat(inClearText(restored)).as("after a restore").isEmpty();
            restored.startReady();
            assertHasTheData(restored);
            restored.stop();
            succeeds(Etcdutl.run("defrag", keyFlag(), "--data-dir=" + restored.data()));
            assertThat(inClearText(restored))
                    .as("after a restored member's run")
                    .isEmpty();
        }
    }

    private void rebuild(Cluster cluster, Server member) throws IOException {
        member.stop();
        member.wipe();
        succeeds(Etcdutl.run(
                "rebuild",
                keyFlag(),
                "--data-dir=" + member.data(),
                "--endpoints=" + cluster.endpoints(),
                "--member=" + member.name()));
        assertThat(inClearText(member)).as("after etcdutl rebuild").isEmpty();
        member.startReady();
        cluster.awaitServing(member);
    }

    private void changeKey(Cluster cluster) throws IOException {
        keys("k2", "k1", "k2");
        for (Server member : cluster.members()) {
            assertThat(member.quoin("status")).contains("some files still need the key k1");
            member.quoin("rewrite");
            assertThat(member.quoin("status")).contains("all files use the key k2, and none needs another key");
            write(member, 10);
        }
        keys("k2", "k2");
        for (Server member : cluster.members()) {
            member.restart();
            assertHasTheData(member);
        }
    }

    @Test
    void aMemberBesideEtcdTurnsItOnRefusesWrongKeysAndTurnsItOff() throws IOException {
        try (Cluster cluster =
                EmbeddedClusters.start(directory.resolve("cluster"), List.of(Kind.QUOIN, Kind.ETCD, Kind.ETCD))) {
            Server member = cluster.member(0);
            write(member, 50);
            cluster.hash();
            assertThat(inClearText(member)).as("the search finds the markers").isNotEmpty();

            keys("k1", "k1");
            member.stop();
            member.launch(keyFlag()).awaitReady();
            write(member, 50);
            member.awaitLine("the data directory was rewritten");
            assertThat(member.quoin("status")).contains("all files use the key k1");
            write(member, 50);
            cluster.hash();
            assertThat(inClearText(member)).isEmpty();

            member.stop();
            assertRefused(member, "k1, but no keys are given");
            keys("k2", "k2");
            assertRefused(member, "k1, which is missing", keyFlag());
            Files.writeString(keyFile(), "current = k1\nk1 = " + key("k2"));
            assertRefused(member, "k1, but the given key of that name is a different one", keyFlag());

            keys("none", "k1");
            member.launch(keyFlag()).awaitReady();
            member.quoin("rewrite");
            assertThat(member.quoin("status")).contains("it is off, and no file needs a key");
            member.restart();
            assertHasTheData(member);
            cluster.hash();
        }
    }

    private void assertRefused(Server member, String reason, String... flags) throws IOException {
        Map<Path, Integer> before = checksums(member);
        member.launch(flags);
        assertThat(member.awaitExit()).isNotZero();
        assertThat(member.log()).contains("needs the encryption key " + reason).doesNotContain("damaged");
        List<String> defrag = new ArrayList<>(List.of("defrag", "--data-dir=" + member.data()));
        defrag.addAll(List.of(flags));
        Output tool = Etcdutl.run(defrag.toArray(String[]::new));
        assertThat(tool.status()).isNotZero();
        assertThat(tool.text()).contains("needs the encryption key " + reason);
        assertThat(checksums(member)).isEqualTo(before);
    }

    private static Map<Path, Integer> checksums(Server member) throws IOException {
        Map<Path, Integer> sums = new TreeMap<>();
        for (Path file : files(member.data())) {
            sums.put(file, Files.readString(file, ISO_8859_1).hashCode());
        }
        return sums;
    }

    private void write(Server through, int count) {
        for (int i = 0; i < count; i++) {
            Cluster.put(through, MARKER + "-key-" + written++, VALUE);
        }
    }

    private void writeLarge(Server through, int count) {
        try (Client client = new Client(through)) {
            for (int i = 0; i < count; i++) {
                client.put(MARKER + "-large-" + written++, VALUE.repeat(500));
            }
        }
    }

    private static void assertHasTheData(Server member) throws IOException {
        assertThat(member.print("get", MARKER + "-key-7", "--print-value-only")).contains(VALUE.strip());
    }

    private static void succeeds(Output output) {
        assertThat(output.status()).as(output.text()).isZero();
    }

    private static void check(Cluster cluster, String step) throws IOException {
        cluster.hash();
        for (Server member : cluster.members()) {
            assertThat(inClearText(member))
                    .as("files of %s in clear text after %s", member, step)
                    .isEmpty();
        }
    }

    static List<Path> inClearText(Server member) throws IOException {
        List<Path> found = new ArrayList<>();
        List<Path> files = files(member.data());
        assertThat(files).anyMatch(file -> file.toString().endsWith(".wal"));
        for (Path file : files) {
            if (hasClearText(file)) {
                found.add(file);
            }
        }
        return found;
    }

    private static boolean hasClearText(Path file) throws IOException {
        try {
            String content = Files.readString(file, ISO_8859_1);
            return content.contains(MARKER) || content.contains(BCRYPT_HASH);
        } catch (NoSuchFileException deleted) {
            return false;
        }
    }

    /** Unlike {@code Files.walk}, this passes over what a running member deletes meanwhile. */
    private static List<Path> files(Path path) {
        File[] entries = path.toFile().listFiles();
        if (entries == null) {
            return Files.isRegularFile(path) ? List.of(path) : List.of();
        }
        return Stream.of(entries)
                .flatMap(entry -> files(entry.toPath()).stream())
                .toList();
    }
}
