package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.itests.support.Tools;
import dev.quoin.itests.support.Writers;
import dev.quoin.itests.support.tls.TestCertificate;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole members with {@code --peer-ca-key-file}. */
@Tag("long")
class PeerCaTest {
    private static final List<Kind> THREE = List.of(Kind.QUOIN, Kind.QUOIN, Kind.QUOIN);
    private static final String FLAG = "--peer-ca-key-file=";
    private static final String STILL_OPEN = "the peer port is still open to plain text";

    /** Held during a put, so that no member stops under a request that it has taken. */
    private final Lock writing = new ReentrantLock(true);

    private volatile List<Server> running = List.of();

    @TempDir
    Path directory;

    @Test
    void threeMembersGoFromPlainPeersToAFileAndOnToANewOneWithNoFailedRequest() throws Exception {
        Path first = create("first.pem");
        Path both = changed("rotate", first, "both.pem");
        Path second = changed("retire", both, "second.pem");
        try (Cluster cluster =
                Cluster.of(directory, THREE, Server::alwaysEmbedded).start()) {
            running = cluster.members();
            try (Writers<String> writers = new Writers<>("key-", 2, Duration.ofMillis(10), this::put)) {
                restart(cluster, cluster.member(0), first, writers);
                restart(cluster, cluster.member(1), first, writers);
                awaitStatus(cluster.member(0), STILL_OPEN, true);
                assertThat(cluster.member(0).page("/readyz")).contains("ok");
                assertThat(cluster.members()).allMatch(PeerCaTest::answersPlainText);
                restart(cluster, cluster.member(2), first, writers);
                Await.until(
                        "all ports to close", () -> cluster.members().stream().noneMatch(PeerCaTest::answersPlainText));
                awaitStatus(cluster.member(0), STILL_OPEN, false);
                assertRefused(cluster, create("other.pem"));

                for (Path file : List.of(both, second)) {
                    for (Server member : cluster.members()) {
                        restart(cluster, member, file, writers);
                        assertThat(answersPlainText(member)).isFalse();
                    }
                }
                assertRefused(cluster, first);
                writers.finish();
                assertThat(writers.refusals()).isEmpty();
                assertThat(cluster.member(0)
                                .print("get", "key-", "--prefix", "--keys-only")
                                .lines())
                        .containsAll(writers.acknowledged().keySet());
            }
            assertThat(cluster.hash()).isNotEmpty();
        }
    }

    @Test
    void aListedClusterIsClosedFromItsStartAndStillAdmitsRenewsAndCompares() throws Exception {
        String flag = FLAG + create("peer-ca.pem");
        try (Cluster cluster = Cluster.listed(
                directory, THREE, member -> member.alwaysEmbedded().flags(flag))) {
            Server first = cluster.member(0).launch();
            first.awaitLine("serving peer traffic");
            assertThat(answersPlainText(first)).isFalse();
            cluster.member(1).launch();
            cluster.member(2).launch();
            cluster.awaitServing();
            Cluster.put(first, "key", "value");

            Server lost = cluster.member(2);
            lost.stop();
            lost.wipe();
            lost.launch();
            cluster.awaitServing(lost);
            Await.until(
                    "a vote",
                    () -> Cluster.entry(lost, first)
                            .filter(entry -> !entry.getIsLearner())
                            .isPresent());

            String lease = first.print("lease", "grant", "600").split(" ", -1)[1];
            for (Server member : cluster.members()) {
                assertThat(member.print("lease", "keep-alive", "--once", lease)).contains("keepalived");
            }
            assertThat(Tools.quoin("cluster", "status", "--endpoints=" + first.endpoint())
                            .text())
                    .contains("peer-ca", "refused", "No differences.");

            Server joining = Server.of(Kind.QUOIN, directory.resolve("joining"))
                    .named("joining")
                    .alwaysEmbedded();
            try (joining) {
                joining.flags(flag, "--initial-cluster=", "--join=" + cluster.endpoints())
                        .launch();
                cluster.awaitServing(joining);
                assertThat(joining.print("get", "key")).contains("value");
            }
        }
    }

    @Test
    void aRestoredMemberIsClosedBeforeTheOthersAreUp() throws Exception {
        Path snapshot = directory.resolve("snapshot.db");
        try (Server source = Server.of(Kind.QUOIN, directory.resolve("source"))
                .alwaysEmbedded()
                .at(Release.INSTALLED)
                .start()) {
            source.print("snapshot", "save", snapshot.toString());
        }
        try (Server restored =
                Server.of(Kind.QUOIN, directory.resolve("restored")).alwaysEmbedded()) {
            restored.print(
                    "snapshot",
                    "restore",
                    snapshot.toString(),
                    "--data-dir=" + restored.data(),
                    "--name=m",
                    "--initial-advertise-peer-urls=" + restored.peerUrl(),
                    "--initial-cluster=m=" + restored.peerUrl() + ",absent=http://127.0.0.1:" + Ports.free());
            restored.flags(FLAG + create("peer-ca.pem")).launch().awaitLine("serving peer traffic");
            assertThat(answersPlainText(restored)).isFalse();
        }
    }

    @Test
    void etcdIsAMemberWithACertificateFromTheFileAlsoDuringARotation() throws Exception {
        Path first = create("first.pem");
        Path both = changed("rotate", first, "both.pem");
        List<Kind> kinds = List.of(Kind.QUOIN, Kind.QUOIN, Kind.ETCD);
        try (Cluster cluster = Cluster.of(directory, kinds, member -> {
            int port = Ports.free();
            member.alwaysEmbedded().at(Release.INSTALLED).peerUrl("https://127.0.0.1:" + port);
            if (member.kind() == Kind.QUOIN) {
                // Only the advertised URL tells which host the certificate must have.
                member.flags("--listen-peer-urls=https://0.0.0.0:" + port);
            }
        })) {
            cluster.member(0).flags(FLAG + first);
            cluster.member(1).flags(FLAG + both);
            Server etcd = cluster.member(2).flags(issue(first, "from-first"));
            cluster.start();
            leadInTurn(cluster);

            etcd.stop();
            etcd.flags(issue(both, "from-both")).start();
            cluster.member(0).stop();
            cluster.member(0)
                    .flags(FLAG + changed("retire", both, "second.pem"))
                    .start();
            leadInTurn(cluster);
        }
    }

    @Test
    void aCertificateThatIsAboutToExpireShowsInTheStatusAndTheMetricsOfAReadyMember() throws Exception {
        TestCertificate own = TestCertificate.leaf().days(-360, 5).selfSigned();
        try (Server member = Server.of(Kind.QUOIN, directory.resolve("m"))
                .alwaysEmbedded()
                .peerUrl("https://127.0.0.1:" + Ports.free())
                .flags(
                        "--peer-cert-file=" + Files.writeString(directory.resolve("peer.crt"), own.chainPem()),
                        "--peer-key-file=" + Files.writeString(directory.resolve("peer.key"), own.keyPem()))
                .startReady()) {
            awaitStatus(member, "of --peer-cert-file expires at", true);
            assertThat(member.page("/metrics")).contains("quoin_certificate_expiring{flag=\"peer-cert-file\"} 1");
            assertThat(Http.succeeds(member.endpoint() + "/readyz")).isTrue();
        }
    }

    /** A follower forwards a renewal to the leader in a request of its own, so each member must connect to each. */
    private static void leadInTurn(Cluster cluster) throws IOException {
        for (Server leader : cluster.members()) {
            cluster.moveLeaderTo(leader);
            String lease = leader.print("lease", "grant", "600").split(" ", -1)[1];
            for (Server member : cluster.members()) {
                Cluster.put(member, leader.name() + member.name(), "value");
                assertThat(member.print("lease", "keep-alive", "--once", lease)).contains("keepalived");
            }
        }
        assertThat(cluster.hash()).isNotEmpty();
    }

    /** The cluster has announced the newcomer, so only its file stands in its way. */
    private static void assertRefused(Cluster cluster, Path file) throws IOException {
        Server newcomer = cluster.announceLearner(Kind.QUOIN, cluster.member(0)).flags(FLAG + file);
        cluster.startAnnounced(newcomer);
        newcomer.awaitLine("x509: certificate signed by unknown authority");
        assertThat(Cluster.entry(newcomer, cluster.member(0)).orElseThrow().getName())
                .isEmpty();
        cluster.remove(newcomer, cluster.member(0));
        cluster.forget(newcomer);
    }

    private String put(int writer, String key) throws IOException {
        writing.lock();
        try (Client client = new Client(running.get(Math.floorMod(key.hashCode(), running.size())))) {
            client.put(key, key);
            return key;
        } catch (StatusRuntimeException e) {
            throw new IOException(key + ": " + e.getMessage(), e);
        } finally {
            writing.unlock();
        }
    }

    /** Takes the member out of the rotation as a load balancer does, while the writes go on at the others. */
    private void restart(Cluster cluster, Server member, Path file, Writers<String> writers) throws IOException {
        writing.lock();
        try {
            running =
                    cluster.members().stream().filter(other -> other != member).toList();
        } finally {
            writing.unlock();
        }
        member.flags(FLAG + file).restart();
        writing.lock();
        try {
            running = cluster.members();
        } finally {
            writing.unlock();
        }
        writers.awaitMore(20);
    }

    private static boolean answersPlainText(Server member) {
        return Http.succeeds(member.peerUrl() + "/version");
    }

    private static void awaitStatus(Server member, String text, boolean shown) {
        member.await(
                (shown ? "the warning: " : "the end of the warning: ") + text,
                () -> member.quoin("status").contains(text) == shown);
    }

    private Path create(String name) {
        Path file = directory.resolve(name);
        peerCa("create", file.toString());
        return file;
    }

    private Path changed(String command, Path file, String name) throws IOException {
        Path copy = Files.copy(file, directory.resolve(name));
        peerCa(command, copy.toString());
        return copy;
    }

    /** Returns the flags that the command prints. */
    private String[] issue(Path file, String out) {
        String text = peerCa("issue", file.toString(), "--host=127.0.0.1", "--out=" + directory.resolve(out));
        return text.substring(text.indexOf("--peer-")).strip().split(" ", -1);
    }

    private static String peerCa(String... arguments) {
        Output output = Tools.quoin(
                Stream.concat(Stream.of("peer-ca"), Stream.of(arguments)).toArray(String[]::new));
        assertThat(output.status()).as(output.text()).isZero();
        return output.text();
    }
}
