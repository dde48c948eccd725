package dev.quoin.compat.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.itests.support.Tools;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The quick tests of encryption and the peer CA. {@link EncryptionTest} and {@link PeerCaTest} have the long ones. */
class SecretFilesTest {
    private static final String MARKER = EncryptionTest.MARKER;
    private static final String ALL_CLEAR = "all files use the key k1, and none needs another key";

    @TempDir
    Path directory;

    /** The first member is the shipped {@code bin/etcd}. It gets both secrets through pipes that are written once. */
    @Test
    void twoMembersEncryptTheirFilesAndTalkOnlyThroughTheirCa() throws Exception {
        Path authority = directory.resolve("peer-ca.pem");
        assertThat(Tools.quoin("peer-ca", "create", authority.toString()).status())
                .isZero();
        Path keys = keys("k1", "k1");
        try (Cluster cluster = Cluster.of(directory.resolve("cluster"), List.of(Kind.QUOIN, Kind.QUOIN), _ -> {})) {
            cluster.member(0).flags("--encryption-key-file=" + pipe(keys), "--peer-ca-key-file=" + pipe(authority));
            cluster.member(1).embedded().flags("--encryption-key-file=" + keys, "--peer-ca-key-file=" + authority);
            cluster.start();
            Cluster.put(cluster.member(0), MARKER, MARKER);
            for (Server member : cluster.members()) {
                assertThat(member.print("get", MARKER, "--print-value-only")).isEqualTo(MARKER + "\n");
                assertThat(Http.succeeds(member.peerUrl() + "/version")).isFalse();
                awaitStatus(member, ALL_CLEAR);
                assertThat(member.quoin("status")).doesNotContain("will not start again");
                assertThat(EncryptionTest.inClearText(member)).isEmpty();
            }
        }
    }

    private Path pipe(Path content) throws IOException {
        Path pipe = Path.of(content + ".pipe");
        Program.output("mkfifo", pipe);
        Thread.ofPlatform().daemon().start(new FutureTask<>(() -> Files.write(pipe, Files.readAllBytes(content))));
        return pipe;
    }

    @Test
    void opensslAcceptsIssuedCertificatesUnderItsStrictRules() throws IOException {
        String authority = directory.resolve("peer-ca.pem").toString();
        for (String step : List.of("create", "rotate", "retire")) {
            Path out = directory.resolve(step);
            assertThat(Tools.quoin("peer-ca", step, authority).status()).isZero();
            assertThat(Tools.quoin("peer-ca", "issue", authority, "--host=127.0.0.1", "--out=" + out)
                            .status())
                    .isZero();
            Path chain = out.resolve("peer.crt");
            assertThat(Program.output(
                            "openssl",
                            "verify",
                            "-x509_strict",
                            "-CAfile",
                            out.resolve("peer-ca.crt"),
                            "-untrusted",
                            chain,
                            chain))
                    .contains("OK");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"xodus", "mvstore", "memory"})
    void theStatusIsAllClearExactlyWhenNoFileNeedsAnotherKey(String engine) throws IOException {
        Path data = directory.resolve("m");
        Path wal = engine.equals("xodus") ? data.resolve("member/wal") : directory.resolve("wal");
        try (Server member = Server.of(Kind.QUOIN, data).embedded()) {
            if (!wal.startsWith(data)) {
                Files.createDirectories(wal.resolve("lost+found"));
                member.flags("--wal-dir=" + wal);
            }
            Files.createDirectories(data.resolve("lost+found"));
            member.flags("--encryption-key-file=" + keys("k1", "k1"), "--storage-backend=" + engine);
            member.flags("--snapshot-count=5", "--peer-auto-tls").startReady();
            for (int i = 0; i < 12; i++) {
                Cluster.put(member, MARKER + i, MARKER);
            }
            awaitStatus(member, ALL_CLEAR);

            for (Path copy : List.of(
                    data.resolve("member.20270109T150500/snap/db"),
                    data.resolve("member/snap/db.imported"),
                    wal.resolve("copy.tar"))) {
                Files.createDirectories(copy.resolveSibling("."));
                Files.writeString(copy, MARKER);
            }
            List<Path> named = List.of(
                    data.resolve("member.20270109T150500"),
                    data.resolve("member/snap/db.imported"),
                    wal.resolve("copy.tar"));
            for (Path path : named) {
                assertThat(awaitStatus(member, path.toString())).doesNotContain("all files", "run quoin rewrite");
            }
            for (Path path : named) {
                Program.output("rm", "-r", path);
            }
            awaitStatus(member, ALL_CLEAR);
            takeBackAChangeOfTheKey(member, wal);
        }
    }

    private void takeBackAChangeOfTheKey(Server member, Path wal) throws IOException {
        // What a crash leaves of a file that was being written, and the WAL's next segment after a start.
        Files.writeString(member.data().resolve("member/snap/departure.tmp"), "left");
        keys("k2", "k1", "k2");
        member.restart();
        member.awaitReady();
        Cluster.put(member, MARKER, MARKER);
        keys("k1", "k1", "k2");
        assertThat(wal.resolve("0.tmp")).exists();
        awaitStatus(member, "some files still need the key k2");
        try (RandomAccessFile reserve = new RandomAccessFile(
                member.data().resolve("member/snap/backend/reserve").toFile(), "rw")) {
            reserve.seek(100_000);
            reserve.write(new byte[8]);
        }
        assertThat(member.quoin("rewrite")).contains(ALL_CLEAR);

        keys("k1", "k1");
        member.restart();
        assertThat(member.print("get", MARKER, "--print-value-only")).isEqualTo(MARKER + "\n");
    }

    private static String awaitStatus(Server member, String text) throws IOException {
        member.await("the status: " + text, () -> member.quoin("status").contains(text));
        return member.quoin("status");
    }

    private Path keys(String current, String... names) throws IOException {
        StringBuilder text = new StringBuilder("current = " + current + "\n");
        for (String name : names) {
            text.append(name + " = "
                    + Base64.getEncoder().encodeToString(name.repeat(16).getBytes(ISO_8859_1)) + "\n");
        }
        return Files.writeString(directory.resolve("keys"), text);
    }
}
