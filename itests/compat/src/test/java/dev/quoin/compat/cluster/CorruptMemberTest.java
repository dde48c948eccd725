package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.EtcdLevel;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Members of Quoin and etcd find each other to be wrong by etcd's own comparisons, and raise etcd's alarm. */
@Tag("long")
class CorruptMemberTest {

    private static final String KEY = "k7";
    private static final String VALUE = "a value that is looked for";
    private static final boolean NAMES_MEMBERS = EtcdLevel.from3(6);
    private static final String OTHER_VALUE = "some value that is not it ";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void theAlarmIsTheSameWhicheverOfThemLeads() throws IOException {
        // etcd's first check asks the members that its last snapshot names.
        try (Cluster cluster = Cluster.start(
                directory,
                List.of(Kind.QUOIN, Kind.ETCD, Kind.ETCD),
                "--experimental-corrupt-check-time=500ms",
                "--snapshot-count=5")) {
            Server quoin = cluster.members().get(0);
            Server etcd = cluster.members().get(1);
            putSome(cluster, quoin);
            etcd.stop();
            replace(etcd, VALUE, OTHER_VALUE);
            int etcdsStatus = endsAtItsInitialCheck(etcd);
            etcd.launch();
            assertThat(alarm(cluster, quoin)).isEqualTo(raisedFor(etcd, quoin));

            etcd.stop();
            replace(etcd, OTHER_VALUE, VALUE);
            etcd.launch();
            cluster.awaitServing(etcd);
            cluster.hash();
            cluster.commands().print(quoin.endpoint(), "alarm", "disarm");
            Await.until("no alarm", () -> put(quoin, "more").isEmpty());

            quoin.stop();
            WrongRecord.of(KEY, quoin.data());
            assertThat(endsAtItsInitialCheck(quoin)).isEqualTo(etcdsStatus);
            quoin.launch();
            assertThat(alarm(cluster, etcd)).isEqualTo(raisedFor(quoin, etcd));
        }
    }

    /** The alarm names nobody until 3.6; from then on it names whoever differs from most members. */
    @ParameterizedTest
    @CsvSource({"3.5, false", "3.6, true"})
    void theCheckAtCompactionsRaisesTheAlarm(String level, boolean namesMembers) throws IOException {
        try (Cluster cluster = EmbeddedClusters.start(
                directory,
                List.of(Kind.QUOIN, Kind.QUOIN, Kind.QUOIN),

                // Comes after the harness's own; of a flag that is given twice the last one counts.
                "--compatibility-level=" + level,
                "--experimental-compact-hash-check-enabled",
                "--experimental-compact-hash-check-time=500ms")) {
            Server right = cluster.members().get(0);
            Server wrong = cluster.members().get(2);
            putSome(cluster, right);
            wrong.stop();
            WrongRecord.of(KEY, wrong.data());
            wrong.launch();
            compact(cluster, right);

            long id = Cluster.entry(wrong, right).orElseThrow().getID();
            String unnamed = "alarm:CORRUPT";
            String expected = namesMembers ? "memberID:" + Long.toUnsignedString(id) + " " + unnamed : unnamed;
            Await.until(
                    Await.LIMIT,
                    () -> expected + "; " + cluster.logs(),
                    () -> alarms(cluster, right)
                            .lines()
                            .anyMatch(line -> line.strip().equals(expected)));
            // While only one other member can be asked, there is no majority to name anybody.
            assertThat(alarms(cluster, right).lines().map(String::strip)).isSubsetOf(unnamed, expected);
        }
    }

    /** Puts a few keys, which all members have when this returns. */
    private static void putSome(Cluster cluster, Server through) throws IOException {
        for (int i = 0; i < 10; i++) {
            Cluster.put(through, "k" + i, VALUE);
        }
        cluster.hash();
    }

    /** Compacts to the newest revision. */
    private static void compact(Cluster cluster, Server through) throws IOException {
        String revision = Long.toString(cluster.revision());
        // Said too where it was made before, and only the answer was lost.
        Await.until(
                "a compaction",
                () -> cluster.etcdctl(through, "compaction", revision).text().contains("compacted"));
    }

    /** Asked to compare itself with the others first, it ends before it serves anybody; its exit status. */
    private static int endsAtItsInitialCheck(Server wrong) throws IOException {
        wrong.launch("--experimental-initial-corrupt-check");
        int status = wrong.awaitExit();
        assertThat(wrong.printed("found data inconsistency with peers"))
                .as(wrong.log())
                .isTrue();
        return status;
    }

    /** Makes a member the leader and waits for the alarm; what is told of it, and what members of both kinds refuse. */
    private static String alarm(Cluster cluster, Server leader) throws IOException {
        cluster.awaitServing();
        cluster.moveLeaderTo(leader);
        Await.until("an alarm", () -> !alarms(cluster, leader).isEmpty());
        for (Server member : cluster.members()) {
            Await.until(
                    "the alarm on " + member.name(), () -> put(member, KEY).contains("etcdserver: corrupt cluster"));
        }
        return alarms(cluster, leader);
    }

    /** What etcd says: up to 3.5 the periodic check names nobody. */
    private static String raisedFor(Server wrong, Server through) throws IOException {
        long id = Cluster.entry(wrong, through).orElseThrow().getID();
        return (NAMES_MEMBERS ? "memberID:" + Long.toUnsignedString(id) + " " : "") + "alarm:CORRUPT \n";
    }

    private static String alarms(Cluster cluster, Server through) throws IOException {
        return cluster.commands().print(through.endpoint(), "alarm", "list");
    }

    /** Puts a key; what it was refused with, or the empty string. */
    private static String put(Server through, String key) {
        try (Client client = new Client(through.clientPort())) {
            client.keyValues()
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .setValue(ByteString.copyFromUtf8(VALUE))
                            .build());
            return "";
        } catch (StatusRuntimeException e) {
            return e.getStatus().toString();
        }
    }

    /** bbolt has no sums over its records. */
    private static void replace(Server etcd, String what, String by) throws IOException {
        Path file = etcd.data().resolve("member/snap/db");
        String text = Files.readString(file, StandardCharsets.ISO_8859_1);
        assertThat(text).contains(what);
        Files.writeString(file, text.replace(what, by), StandardCharsets.ISO_8859_1);
    }
}
