package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code quoin rewrite}. {@link KilledCommandsTest} kills it after each file operation. */
final class RewriteTest {

    @TempDir
    Path directory;

    @ParameterizedTest
    @Tag("long")
    @ValueSource(strings = {"xodus", "mvstore", "memory"})
    void aProviderIsTakenUpChangesItsKeyAndIsLeft(String engine) throws IOException {
        try (Server member =
                Members.embedded(directory.resolve("data"), "--storage-backend=" + engine, "--snapshot-count=4")) {
            KilledMember.write(member.startReady(), 0, 10);
            Cluster.put(member, "secret", Rotating.SECRET);
            assertThat(Rotating.inClear(member.data())).isNotEmpty();
            Path aside = Files.writeString(member.data().resolve("member/snap/db.imported"), "copy");
            Path foreign = Files.writeString(member.data().resolve("member/snap/backup.db"), "copy");

            member.quoin("bundle", "install", jar("1"));
            assertThat(member.quoin("rewrite"))
                    .contains(
                            "writing a checkpoint",
                            "was rewritten",
                            "the files have the keys [1]",
                            aside + " was not rewritten",
                            foreign + " was not rewritten");
            assertThat(Rotating.inClear(member.data())).isEmpty();
            assertThat(foreign).exists();

            member.quoin("bundle", "update", Rotating.NAME, jar("21"));
            assertThat(member.quoin("rewrite")).contains("the files have the keys [2]");
            member.quoin("bundle", "update", Rotating.NAME, jar("02"));
            assertThat(member.quoin("rewrite")).contains("the files have the keys [0]");
            member.quoin("bundle", "uninstall", Rotating.NAME);

            // The checkpoint and the one segment after it are enough to rebuild the store.
            member.stop();
            Program.output("rm", "-r", member.data().resolve("member/snap/backend"));
            KilledMember.assertServes(member.startReady(), 10);
        }
    }

    @Test
    @Tag("long")
    void aClusterIsRewrittenUnderWritesWithoutASnapshotTransfer() throws IOException {
        try (Cluster cluster = Members.startThree(
                        directory,
                        member ->
                                member.alwaysEmbedded().flags("--heartbeat-interval=100", "--election-timeout=2000"));
                Load load = new Load(cluster.members().toArray(Server[]::new))) {
            Cluster.put(cluster.member(0), "secret", Rotating.SECRET);
            for (Server member : cluster.members()) {
                member.quoin("bundle", "install", jar("1"));
                load.awaitMore(20);
                assertThat(member.quoin("rewrite")).contains("the files have the keys [1]");
                assertThat(Rotating.inClear(member.data())).isEmpty();
            }
            cluster.leader().quoin("rewrite");
            Map<String, String> acknowledged = load.finish();
            for (int i = 0; i < 3; i++) {
                cluster.member(i).restart();
                assertThat(load.stored(i)).containsAllEntriesOf(acknowledged);
                assertThat(cluster.member(i).log())
                        .doesNotContain("cannot read entries from the WAL", "sending database snapshot");
            }
        }
    }

    @Test
    @Tag("long")
    void withoutAQuorumNoOldSegmentIsDeleted() throws IOException {
        try (Cluster cluster = Cluster.of(
                        directory, List.of(Server.Kind.QUOIN, Server.Kind.QUOIN), Server::alwaysEmbedded)
                .start()) {
            Server member = cluster.member(0);
            member.awaitReady();
            KilledMember.write(member, 0, 3);
            cluster.member(1).stop();
            Output output = member.tryQuoin("rewrite");
            assertThat(output.text()).contains("the cluster does not take an entry", "run quoin rewrite again");
            assertThat(output.status()).isNotZero();
            assertThat(member.data().resolve("member/wal/0000000000000000-0000000000000000.wal"))
                    .exists();

            cluster.member(1).startReady();
            KilledMember.assertServes(member, 3);
            member.quoin("rewrite");
        }
    }

    private String jar(String keys) throws IOException {
        return Rotating.withKeys(keys).write(directory.resolve(keys + ".jar")).toString();
    }
}
