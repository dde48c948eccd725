package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.MemberListRequest;
import dev.quoin.rpc.etcdserverpb.MemberRemoveRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Kills {@code etcdutl} after each of its file operations. The next start must serve all keys. Where the member had no data before, the
 * command is first repeated unless it was committed.
 */
@Tag("long")
final class KilledToolsTest {
    private static final int KEYS = 12;
    private static final String[] FLAGS = {"--heartbeat-interval=30", "--election-timeout=300", "--snapshot-count=5"};

    @TempDir
    Path directory;

    private Path files;

    @BeforeEach
    void create() throws IOException {
        files = Files.createDirectory(directory.resolve("files"));
    }

    @ParameterizedTest
    @CsvSource({"defrag, xodus", "write-back, xodus", "write-back, memory"})
    void aStoppedMemberKeepsItsKeys(String command, String engine) throws IOException {
        try (Server member = Members.alone(files.resolve("data"), FLAGS).alwaysEmbedded()) {
            member.flags("--storage-backend=" + engine).startReady();
            KilledMember.write(member, 0, KEYS);
            member.stop();
            KilledMember.forEach(command, trace(command, "--data-dir=" + member.data()), point -> {
                point.restoreTo(files);
                member.startReady();
                KilledMember.assertServes(member, KEYS);
                member.stop();
            });
        }
    }

    @Test
    void aRestoreWithASeparateWalIsRepeatedOrFinishedByTheStart() throws IOException {
        Path source = directory.resolve("source");
        try (Server original = Members.alone(source, FLAGS).alwaysEmbedded().startReady()) {
            KilledMember.write(original, 0, KEYS);
        }
        String wal = "--wal-dir=" + files.resolve("wal");
        try (Server member = Members.alone(files.resolve("data"), FLAGS).flags(wal)) {
            String[] restore = {
                "snapshot",
                "restore",
                source.toString(),
                "--skip-hash-check",
                "--data-dir=" + member.data(),
                wal,
                "--name=" + member.name(),
                "--initial-cluster=" + member.name() + "=" + member.peerUrl(),
                "--initial-advertise-peer-urls=" + member.peerUrl()
            };
            KilledMember.forEach("restore", trace(restore), point -> {
                point.restoreTo(files);
                if (!has(member, "member.journal") && !has(member, "member")) {
                    succeeds(restore);
                }
                member.alwaysEmbedded().startReady();
                KilledMember.assertServes(member, KEYS);
                member.stop();
            });
        }
    }

    /** The tool downloads the database, and the member installs it, so each is killed in its part. */
    @Test
    void aRebuildLeavesTheMemberItsOwnDatabaseOrTheFetchedOne() throws IOException {
        try (Cluster cluster = cluster()) {
            Server member = cluster.member(2);
            cluster.members().subList(0, 2).forEach(Server::alwaysEmbedded);
            startWithKeys(cluster);
            String[] rebuild = {
                "rebuild",
                "--data-dir=" + member.data(),
                "--endpoints=" + cluster.member(0).endpoint()
            };
            List<KillPoints.Point> points =
                    new ArrayList<>(KillPoints.ofProcess(member.pid(), member.data(), () -> succeeds(rebuild)));
            member.stop();
            points.addAll(KillPoints.ofProgram(member.data(), etcdutl(rebuild)));
            Server other = cluster.member(0);
            cluster.member(1).stop();
            other.stop();
            Path others = copy(other.data());
            KilledMember.forEach("rebuild", points, point -> {
                point.restoreTo(member.data());
                new KillPoints.Point(copy(others), "").restoreTo(other.data());
                other.launch();
                member.alwaysEmbedded().startReady();
                KilledMember.assertServes(member, KEYS);
                member.stop();
                other.stop();
            });
        }
    }

    @Test
    void theReplacementOfAMemberIsRepeatedOrFinishedByTheStart() throws IOException {
        try (Cluster cluster = cluster()) {
            Server member = cluster.member(2);
            List<Server> others = cluster.members().subList(0, 2);
            Path wal = member.data().resolve("separate-wal");
            member.flags("--wal-dir=" + wal);
            // Otherwise each repetition waits five seconds for the members to have been connected.
            cluster.members().forEach(one -> one.alwaysEmbedded().flags("--strict-reconfig-check=false"));
            startWithKeys(cluster);
            member.stop();
            Files.writeString(member.data().resolve("member/snap/other-history"), "the log contradicts the leader's\n");
            String[] rebuild = {
                "rebuild",
                "--data-dir=" + member.data(),
                "--wal-dir=" + wal,
                "--member=" + member.name(),
                "--endpoints=" + others.get(0).endpoint()
            };
            List<KillPoints.Point> points = KillPoints.ofProgram(member.data(), etcdutl(rebuild));
            // Before this file is in place, the cluster is unchanged, unlike the copy that is made below.
            int first = 0;
            while (!Files.exists(points.get(first).copy().resolve("member.replacing"))) {
                first++;
            }
            KillPoints.Point beforeTheAdd = points.get(first);
            others.forEach(Server::stop);
            List<Path> copies =
                    List.of(copy(others.get(0).data()), copy(others.get(1).data()));
            KilledMember.forEach("replacement", points.subList(first, points.size()), point -> {
                point.restoreTo(member.data());
                for (int i = 0; i < others.size(); i++) {
                    new KillPoints.Point(copy(copies.get(i)), "")
                            .restoreTo(others.get(i).data());
                    others.get(i).launch();
                }
                others.forEach(Server::awaitHealthy);
                if (point.equals(beforeTheAdd)) {
                    removeUnstarted(others.get(0));
                }
                if (has(member, "member.replacing") && !has(member, "member.journal")) {
                    succeeds(rebuild);
                }
                member.startReady();
                KilledMember.assertServes(member, KEYS);
                cluster.members().forEach(Server::stop);
            });
        }
    }

    private static void removeUnstarted(Server through) {
        try (Client client = new Client(through)) {
            long id = client.cluster().memberList(MemberListRequest.getDefaultInstance()).getMembersList().stream()
                    .filter(listed -> listed.getName().isEmpty())
                    .findFirst()
                    .orElseThrow()
                    .getID();
            client.cluster()
                    .memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
        }
    }

    private Cluster cluster() throws IOException {
        return Cluster.of(files, Collections.nCopies(3, Server.Kind.QUOIN), member -> member.flags(FLAGS));
    }

    private static void startWithKeys(Cluster cluster) throws IOException {
        cluster.start();
        KilledMember.write(cluster.leader(), 0, KEYS);
        cluster.awaitServing();
        cluster.awaitClientUrls(cluster.member(0));
    }

    private Path copy(Path source) throws IOException {
        Path copy = Files.createTempDirectory(directory, "copy").resolve("data");
        Program.output("cp", "-a", "--sparse=always", source, copy);
        return copy;
    }

    private static boolean has(Server member, String file) {
        return Files.exists(member.data().resolve(file));
    }

    private List<KillPoints.Point> trace(String... arguments) throws IOException {
        return KillPoints.ofProgram(files, etcdutl(arguments));
    }

    private static List<String> etcdutl(String... arguments) {
        List<String> words = new ArrayList<>(List.of(arguments));
        words.add(0, Distribution.program("etcdutl").toString());
        return words;
    }

    private static void succeeds(String... arguments) throws IOException {
        Output output = Etcdutl.run(arguments);
        assertThat(output.status()).as(output.text()).isZero();
    }
}
