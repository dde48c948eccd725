package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code etcdutl} and {@code quoin} on a directory whose provider has a format of its own. */
@Tag("long")
final class ToolProvidersTest {

    @TempDir
    Path directory;

    private Server member;
    private String data;

    @BeforeEach
    void write() throws IOException {
        member = Members.embedded(directory.resolve("data"), "--snapshot-count=4");
        data = member.data().toString();
        Rotating.place(Rotating.withKeys("1"), member.data());
        KilledMember.write(member.startReady(), 0, 10);
        Cluster.put(member, "secret", Rotating.SECRET);
    }

    @AfterEach
    void stop() {
        member.close();
    }

    @Test
    void reportsAgreeWithThoseOfASnapshotAndADefragmentationKeepsTheFormat() throws IOException {
        String snapshot = saveAndStop();
        assertThat(succeeds("hashkv", data)).isEqualTo(succeeds("hashkv", snapshot));
        assertThat(succeeds("snapshot", "status", data, "-w", "json")).contains("\"revision\":12");
        assertThat(Tools.quoin("usage", "--data-dir=" + data).text()).contains("key/9");

        succeeds("defrag", "--data-dir=" + data);
        assertThat(Rotating.inClear(member.data())).isEmpty();
        KilledMember.assertServes(member.startReady(), 10);
    }

    @Test
    void aSnapshotIsRestoredThroughTheProvidersOfTheNewDirectory() throws IOException {
        String snapshot = saveAndStop();
        member.wipe();
        Rotating.place(Rotating.withKeys("2"), member.data());
        restore(snapshot, member);
        assertThat(Rotating.inClear(member.data())).isEmpty();
        KilledMember.assertServes(member.startReady(), 10);
        assertThat(member.quoin("status")).contains("the files have the keys [2]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"backup", "restore"})
    void aCopyOfTheDirectoryKeepsItsProvidersAndWaitsForThem(String command) throws IOException {
        member.stop();
        try (Server copy = Members.embedded(directory.resolve("copy"))) {
            if (command.equals("backup")) {
                succeeds("backup", "--data-dir=" + data, "--backup-dir=" + copy.data());
                copy.flags("--force-new-cluster");
            } else {
                restore(data, copy);
            }
            assertThat(Rotating.inClear(copy.data())).isEmpty();
            copy.launch();
            Await.until(
                    "its wait",
                    () -> copy.tryQuoin("status").text().contains("waiting for the bundle " + Rotating.NAME));
            copy.quoin(
                    "bundle",
                    "install",
                    Rotating.withKeys("1").write(directory.resolve("own.jar")).toString());
            KilledMember.assertServes(copy, 10);
        }
    }

    @Test
    void aMemberIsRebuiltThroughItsProviders() throws IOException {
        try (Cluster cluster = Cluster.of(
                directory.resolve("pair"), List.of(Server.Kind.QUOIN, Server.Kind.QUOIN), Server::alwaysEmbedded)) {
            Server own = cluster.member(1);
            Rotating.place(Rotating.withKeys("1"), own.data());
            cluster.start();
            KilledMember.write(cluster.member(0), 0, 3);
            Cluster.put(own, "secret", Rotating.SECRET);
            succeeds("rebuild", "--data-dir=" + own.data(), "--endpoints=" + cluster.endpoints());
            KilledMember.assertServes(own, 3);
            own.stop();
            assertThat(Rotating.inClear(own.data())).isEmpty();
        }
    }

    @Test
    void writeBackNeedsADirectoryInEtcdsFormats() throws IOException {
        member.stop();
        String hashes = Rotating.hashes(member.data());
        assertThat(Etcdutl.run("write-back", "--data-dir=" + data).text())
                .contains("etcd cannot read", "quoin rewrite");
        assertThat(Rotating.hashes(member.data())).isEqualTo(hashes);

        Rotating.place(Rotating.withKeys("01"), member.data());
        member.startReady().quoin("rewrite");
        member.stop();
        // Not even a provider that would write in its own format again does so for etcd.
        Rotating.place(Rotating.withKeys("1"), member.data());
        succeeds("write-back", "--data-dir=" + data);
        assertThat(Rotating.inClear(member.data())).contains("member/snap/db");
    }

    @ParameterizedTest
    @ValueSource(strings = {"needs the key 1", "waiting for the bundle " + Rotating.NAME})
    void aWrongKeyOrAMissingProviderChangesNothing(String refusal) throws IOException {
        member.stop();
        if (refusal.contains("key")) {
            Rotating.place(Rotating.withKeys("2"), member.data());
        } else {
            Files.delete(member.data().resolve("quoin.bundles/" + Rotating.NAME + ".jar"));
        }
        String hashes = Rotating.hashes(member.data());
        Path copy = directory.resolve("copy");
        for (String[] command : List.of(
                new String[] {"defrag", "--data-dir=" + data},
                new String[] {"write-back", "--data-dir=" + data},
                new String[] {"rebuild", "--data-dir=" + data, "--endpoints=" + member.endpoint()},
                new String[] {"hashkv", data},
                new String[] {"snapshot", "restore", data, "--skip-hash-check", "--data-dir=" + copy},
                new String[] {"backup", "--data-dir=" + data, "--backup-dir=" + copy})) {
            Output output = Etcdutl.run(command);
            assertThat(output.text())
                    .as(command[0])
                    .contains(refusal, "nothing was changed")
                    .doesNotContain("damaged");
            assertThat(output.status()).isNotZero();
        }
        assertThat(Rotating.hashes(member.data())).isEqualTo(hashes);
        assertThat(copy).doesNotExist();
    }

    private String saveAndStop() throws IOException {
        String snapshot = directory.resolve("snapshot.db").toString();
        member.print("snapshot", "save", snapshot);
        member.stop();
        return snapshot;
    }

    private static void restore(String source, Server target) throws IOException {
        succeeds(
                "snapshot",
                "restore",
                source,
                "--skip-hash-check=" + Files.isDirectory(Path.of(source)),
                "--data-dir=" + target.data(),
                "--name=" + target.name(),
                "--initial-cluster=" + target.name() + "=" + target.peerUrl(),
                "--initial-advertise-peer-urls=" + target.peerUrl());
    }

    private static String succeeds(String... command) throws IOException {
        Output output = Etcdutl.run(command);
        assertThat(output.status()).as(output.text()).isZero();
        return output.text();
    }
}
