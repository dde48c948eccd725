package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * The ways of {@code distribution/docs/migrating-from-etcd.md}, there and back, under load: no acknowledged write is lost,
 * watchers see every revision once and in order, all members hold the same after every step, and no call is refused
 * while the leader stays.
 */
class MigrationTest {

    /** More entries than there are before the first member joins: with its first snapshot etcd cuts the log's first entry. */
    private static final String SNAPSHOT_COUNT = "--snapshot-count=8000";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    @Tag("long")
    void aMemberJoinsOnceTheLogIsCutBehindAuthentication() throws IOException {
        FormerAuthentication authentication = new FormerAuthentication();
        try (Migration migration = Migration.start(directory, authentication::beginAndEnd, "--snapshot-count=1000")) {
            Cluster cluster = migration.cluster();
            try {
                migration.preload("preload", cluster.leader());
                authentication.awaitCut(cluster);
                Server joined = migration.replaceOne("joined", Kind.QUOIN);
                assertThat(wasCaughtUpBySnapshot(joined))
                        .as("the log was compacted")
                        .isTrue();
                migration.finish();
                Preload.requireAll(joined);
            } catch (IOException | AssertionError e) {
                throw new AssertionError(e.getMessage() + cluster.logs(), e);
            }
        }
    }

    /** The default run's case: one member of an etcd cluster there and back, under load. */
    @Test
    void theLeadersDirectoryIsTakenOverAndWrittenBack() throws IOException {
        try (Migration migration = Migration.start(directory)) {
            Server member = migration.cluster().leader();
            migration.takeOver("over", member, Kind.QUOIN);
            migration.lead("lead", member);
            migration.takeOver("back", member, Kind.ETCD);
            migration.finish();
        }
    }

    @Test
    @Tag("long")
    void everyMemberIsReplacedAndReplacedBack() throws IOException {
        try (Migration migration = Migration.start(directory, SNAPSHOT_COUNT)) {
            Cluster cluster = migration.cluster();
            try {
                Path snapshot = migration.before();
                Server first = migration.replaceOne("first", Kind.QUOIN);
                assertThat(wasCaughtUpBySnapshot(first)).as("the log was whole").isFalse();
                migration.lead("lead", first);
                migration.preload("preload", first);
                Server second = migration.replaceOne("second", Kind.QUOIN);
                assertThat(wasCaughtUpBySnapshot(second))
                        .as("the log was compacted")
                        .isTrue();
                migration.replaceOne("third", Kind.QUOIN);
                assertThat(cluster.members()).allMatch(member -> member.kind() == Kind.QUOIN);
                for (int i = 1; i <= cluster.members().size(); i++) {
                    migration.replaceOne("back " + i, Kind.ETCD);
                }
                migration.finish();
                for (Server member : cluster.members()) {
                    Preload.requireAll(member);
                }
                requireRestored(cluster, snapshot, directory.resolve("restored"));
                Set<String> documented = MigrationPage.commands();
                assertThat(cluster.commands().run()).containsAll(documented);
            } catch (IOException | AssertionError e) {
                throw new AssertionError(e.getMessage() + cluster.logs(), e);
            }
        }
    }

    /** An etcd serves what was saved before the first step. */
    private static void requireRestored(Cluster cluster, Path snapshot, Path data) throws IOException {
        cluster.commands().print(cluster.endpoints(), "snapshot", "restore", snapshot.toString(), "--data-dir=" + data);
        try (Server restored = Server.start(Kind.ETCD, data);
                Client client = new Client(restored)) {
            assertThat(client.keyValues()
                            .range(RangeRequest.newBuilder()
                                    .setKey(ByteString.copyFromUtf8(Migration.KEYS))
                                    .setRangeEnd(ByteString.copyFromUtf8(Migration.KEYS + "0"))
                                    .build())
                            .getKvsList())
                    .isNotEmpty();
        }
    }

    @Test
    @Tag("long")
    void everyMembersDirectoryIsTakenOverAndWrittenBack() throws IOException {
        FormerAuthentication authentication = new FormerAuthentication();
        try (Migration migration = Migration.start(directory, authentication::beginAndEnd)) {
            Cluster cluster = migration.cluster();
            try {
                takeOverAll("over", migration, Kind.QUOIN);
                takeOverAll("back", migration, Kind.ETCD);
                migration.finish();
                authentication.requireKept(cluster);
            } catch (IOException | AssertionError e) {
                throw new AssertionError(e.getMessage() + cluster.logs(), e);
            }
        }
    }

    /** One after the other, beginning with the leader, which then leads the others as what it has become. */
    private static void takeOverAll(String way, Migration migration, Kind kind) throws IOException {
        Cluster cluster = migration.cluster();
        Server first = cluster.leader();
        migration.takeOver(way + " " + first.name(), first, kind);
        migration.lead("lead", first);
        for (Server member : cluster.members()) {
            if (member != first) {
                migration.takeOver(way + " " + member.name(), member, kind);
            }
        }
    }

    private static boolean wasCaughtUpBySnapshot(Server member) throws IOException {
        return member.printed("applied snapshot");
    }
}
