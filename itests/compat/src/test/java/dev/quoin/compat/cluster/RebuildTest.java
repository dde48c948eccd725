package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.env.LocalDisk;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.snapshot.BboltImages;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A member whose data is wrong is fenced, stays so, and is made whole again by one command. */
@Tag("long")
class RebuildTest {

    private static final String KEY = "k7";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final HealthPages pages = new HealthPages();

    @Test
    void oneCommandMakesAFencedMemberWholeAgain() throws IOException {
        among(List.of(Kind.QUOIN, Kind.QUOIN, Kind.QUOIN), (cluster, wrong) -> {
            runs(cluster, wrong);
            // Only those steps need a process.
            wrong.alwaysEmbedded();
            doesNotRun(cluster, wrong);
            hasLostItsLog(cluster, wrong);
        });
    }

    /** It has none of Quoin's own pages; its hash at one revision decides between the two that differ. */
    @Test
    void anEtcdTellsWhichOfTwoIsWrong() throws IOException {
        among(List.of(Kind.QUOIN, Kind.ETCD, Kind.QUOIN), (cluster, wrong) -> {
            wrong.alwaysEmbedded();
            becomesFenced(cluster, wrong);
            assertThat(pages.ready(cluster.members().get(0))).doesNotContain("fenced");
        });
    }

    /** What is done with a cluster and the member of it that is to become wrong. */
    @FunctionalInterface
    private interface Steps {
        void take(Cluster cluster, Server wrong) throws IOException;
    }

    private void among(List<Kind> kinds, Steps steps) throws IOException {
        // A small count, so that logs have been cut when the database is replaced.
        try (Cluster cluster =
                EmbeddedClusters.startWithProcess("m3", directory.resolve("it's data"), kinds, "--snapshot-count=40")) {
            try {
                putMany(cluster.members().get(0));
                steps.take(cluster, cluster.members().get(2));
            } catch (IOException | AssertionError e) {
                throw new AssertionError(e.getMessage() + cluster.logs(), e);
            }
        }
    }

    private void runs(Cluster cluster, Server wrong) throws IOException {
        becomesFenced(cluster, wrong);
        wrong.kill();
        wrong.launch();
        Await.until("still fenced after a restart", () -> pages.ready(wrong).contains("fenced: "));
        assertThat(put(wrong, "x", "y")).contains("etcdserver: corrupt cluster");
        assertThat(PrintedCommand.run(pages.ready(wrong), "etcdutl rebuild "))
                .contains("is fenced and is running", "fetched ", "member.before-rebuild-", "is serving again; hash ");
        assertCheckpointsHaveChecksums(wrong);
        isWhole(cluster, wrong);
        assertThat(KeptData.get(wrong, KEY)).isNotEmpty().isNotEqualTo("v7");
    }

    private static void assertCheckpointsHaveChecksums(Server member) throws IOException {
        try (DirectoryStream<Path> checkpoints =
                Files.newDirectoryStream(member.data().resolve("member/snap"), "*.checkpoint")) {
            List<Boolean> verified = new ArrayList<>();
            for (Path checkpoint : checkpoints) {
                verified.add(new BboltImages(new LocalDisk()).verifyDigest(checkpoint));
            }
            assertThat(verified).containsOnly(true);
        }
    }

    private void doesNotRun(Cluster cluster, Server wrong) throws IOException {
        becomesFenced(cluster, wrong);
        wrong.stop();
        Output done = Etcdutl.run(
                "rebuild",
                "--data-dir=" + wrong.data(),
                "--endpoints=" + cluster.members().get(0).endpoint());
        assertThat(done.status()).as(done.text()).isZero();
        assertThat(done.text()).contains("is fenced and is not running", "Start member " + wrong.name());
        wrong.launch();
        isWhole(cluster, wrong);
    }

    private void hasLostItsLog(Cluster cluster, Server wrong) throws IOException {
        String id = Long.toHexString(
                Cluster.entry(wrong, cluster.members().get(0)).orElseThrow().getID());
        Output mistyped = Etcdutl.run(
                "rebuild",
                "--data-dir=" + wrong.data() + "-mistyped",
                "--endpoints=" + cluster.endpoints(),
                "--member=" + wrong.name());
        assertThat(mistyped.status()).isEqualTo(1);
        assertThat(mistyped.text()).contains("is running, so its log is not lost");

        wrong.stop();
        wrong.wipe();
        String[] command = {"rebuild", "--data-dir=" + wrong.data(), "--endpoints=" + cluster.endpoints()};
        Output unsure = Etcdutl.run(command);
        assertThat(unsure.status()).isEqualTo(1);
        assertThat(unsure.text()).contains("--member NAME is required");
        Output done = Etcdutl.run(command[0], command[1], command[2], "--member=" + wrong.name());
        assertThat(done.status()).as(done.text()).isZero();
        assertThat(done.text()).contains("(" + id + ") from the cluster", "Start it with its usual flags");
        wrong.launch();
        isWhole(cluster, wrong);
        assertThat(Cluster.entry(wrong, cluster.members().get(0)).orElseThrow().getID())
                .isNotEqualTo(Long.parseUnsignedLong(id, 16));
    }

    private void becomesFenced(Cluster cluster, Server wrong) throws IOException {
        wrong.stop();
        Server other = cluster.member(0);
        other.await("the warning", () -> pages.ready(other).contains("[!]quorum warning: "));
        assertThat(pages.isReady(other)).isTrue();
        assertThat(other.quoin("status")).contains("cannot lose another voter", wrong.peerUrl());
        WrongRecord.of(KEY, wrong.data());
        wrong.launch();
        Await.until(
                "fenced", () -> pages.ready(wrong).contains("fenced: this member's data differs from the majority's"));
        // Written down when it no longer answers, which is after it has said so.
        Await.until("a note", () -> Files.exists(wrong.data().resolve("member/snap/fenced")));
        assertThat(put(wrong, "x", "y")).contains("etcdserver: corrupt cluster");
        Cluster.put(cluster.members().get(0), "x", "y");
    }

    private void isWhole(Cluster cluster, Server member) throws IOException {
        cluster.awaitServing(member);
        Await.until("ready", () -> pages.isReady(member));
        Cluster.put(member, "after", member.name());
        cluster.hash();
        member.await("the end of the warning", () -> !pages.ready(member).contains("quorum"));
        assertThat(member.data().resolve("member/snap/fenced")).doesNotExist();
        assertThat(Await.answer(KEY, () -> get(member))).isEqualTo("v7");
    }

    private static void putMany(Server through) throws IOException {
        for (int i = 0; i < 150; i++) {
            Cluster.put(through, "k" + i % 50, "v" + i % 50);
        }
    }

    /** Puts a key; what it was refused with, or the empty string. */
    private static String put(Server member, String key, String value) {
        try (Client client = new Client(member.clientPort())) {
            client.keyValues()
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .setValue(ByteString.copyFromUtf8(value))
                            .build());
            return "";
        } catch (StatusRuntimeException e) {
            return e.getStatus().toString();
        }
    }

    private static String get(Server member) {
        try (Client client = new Client(member.clientPort())) {
            return client.keyValues()
                    .range(RangeRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(KEY))
                            .build())
                    .getKvs(0)
                    .getValue()
                    .toStringUtf8();
        }
    }
}
