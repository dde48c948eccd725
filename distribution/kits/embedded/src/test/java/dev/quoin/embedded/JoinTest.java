package dev.quoin.embedded;

import static dev.quoin.embedded.Host.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.client.ClientTls;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.itests.support.tls.LoopbackCertificate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members that join and leave by themselves. {@code AdditionTest} has the crashes and conflicts before a member has a log. */
@Tag("ci")
class JoinTest extends ClusterFixture {
    /** Starts an etcd whose plain client port is only for the test's own commands. */
    private Server securedEtcd(LoopbackCertificate clients, LoopbackCertificate peers, String url) throws IOException {
        SystemEtcd.assumeInstalled();
        Server etcd = closedLater(Server.of(Server.Kind.ETCD, directory.resolve("etcd"))
                .named("etcd")
                .peerUrl(secureUrl()));
        etcd.flags(clients.flags(""))
                .flags(peers.flags("peer-"))
                .flags(
                        "--listen-client-urls=" + etcd.endpoint() + "," + url,
                        "--advertise-client-urls=" + url,
                        "--bcrypt-cost=4")
                .start();
        etcd.print("put", "k", "v");
        etcd.print("user", "add", "root:ripe-plum");
        etcd.print("auth", "enable");
        return etcd;
    }

    @Test
    void joinsAndLeavesAnEtcdWithTlsAndAuthentication() throws Exception {
        LoopbackCertificate clients = LoopbackCertificate.create(directory, "clients");
        LoopbackCertificate peers = LoopbackCertificate.create(directory, "peers");
        ClientTls tls = ClientTls.fromFiles(clients.certificate(), clients.certificate(), clients.key(), false);
        String url = secureUrl();
        Server etcd = securedEtcd(clients, peers, url);
        EmbeddedMember member = ready(host.smallMember("a")
                .features("auth")
                .clientUrls(secureUrl())
                .flags(clients.flags(""))
                .peerUrls(secureUrl())
                .flags(peers.flags("peer-"))
                .client(client -> client.tls(tls).failoverTimeout(Await.LIMIT).credentials("root", "ripe-plum"))
                .join(url));
        assertThat(Host.value(member, "k")).isEqualTo("v");
        assertThat(names(member.client())).containsExactly("a", "etcd");

        member.leave();
        assertThat(member.failure()).failsWithin(Await.LIMIT);
        etcd.print("put", "k", "w", "--user=root:ripe-plum");
        assertThat(etcd.print("member", "list")).hasLineCount(1);
    }

    @Test
    @Tag("long")
    void aProcessJoinsByItsFlagsThoughItIsKilledAtEachStep() throws Exception {
        LoopbackCertificate clients = LoopbackCertificate.create(directory, "clients");
        LoopbackCertificate peers = LoopbackCertificate.create(directory, "peers");
        String url = secureUrl();
        Server etcd = securedEtcd(clients, peers, url);
        String own = Host.freeUrl();
        String peer = secureUrl();
        ProcessBuilder command = new ProcessBuilder(
                "../../target/quoin/bin/etcd",
                "--name=a",
                "--data-dir=" + directory.resolve("a"),
                "--listen-client-urls=" + own,
                "--advertise-client-urls=" + own,
                "--listen-peer-urls=" + peer,
                "--initial-advertise-peer-urls=" + peer,
                "--join=" + own + "," + url,
                "--join-cacert=" + clients.certificate(),
                "--join-cert=" + clients.certificate(),
                "--join-key=" + clients.key());
        command.command().addAll(List.of(peers.flags("peer-")));
        Program refused = closedLater(Program.start(command, directory.resolve("refused.log")));
        assertThat(refused.awaitExit()).isNotZero();
        assertThat(refused.log()).contains("--join-user");

        command.environment().put("ETCD_JOIN_USER", "root:ripe-plum");
        for (String step : List.of("as the learner", "starting local member", "published local member")) {
            Program killed = closedLater(Program.start(command, directory.resolve(step)));
            killed.awaitLine(step);
            killed.kill();
        }
        Program member = closedLater(Program.start(command, directory.resolve("a.log")));
        member.await(
                "its promotion",
                () -> Http.succeeds(own + "/readyz")
                        && !etcd.print("member", "list").contains("true"));
        etcd.print("put", "k", "w", "--user=root:ripe-plum");
        assertThat(etcd.print("member", "list").lines()).hasSize(2).allMatch(line -> line.endsWith("false"));
        assertThat(Http.get(own + "/version")).contains("\"etcdserver\":\"3.4");
        assertThat(member.wholeLog()).contains("ETCD_JOIN_USER").doesNotContain("ripe-plum");
    }

    @Test
    @Tag("long")
    void twoJoinAtOnceALostOneIsReplacedAndAllButTheLastLeave() throws Exception {
        String url = Host.freeUrl();
        MemberBuilder third = host.smallMember("c").join(url);
        EmbeddedMember b = closedLater(host.smallMember("b").join(url).start());
        EmbeddedMember c = closedLater(third.start());
        Await.until(
                "the wait for a cluster", () -> host.log().stream().anyMatch(line -> line.contains("waiting to join")));
        assertThat(directory.resolve("b/member/wal")).doesNotExist();
        EmbeddedMember a = ready(host.smallMember("a").clientUrls(url));
        await(CompletableFuture.allOf(b.ready(), c.ready()));
        await(c.client().put("k", "v"));
        assertThat(failure(host.smallMember("d").clientUrls(url).join(url))).contains("address already in use");
        assertThat(names(a.client())).containsExactly("a", "b", "c");

        c.close();
        assertThatThrownBy(b::leave).hasMessageContaining("cannot leave");
        assertThat(failure(third.dataDirectory(directory.resolve("new disk")))).contains("--join-replace");
        ready(third.replace(true)).close();
        c = ready(third.join(Host.freeUrl()));
        assertThat(Host.value(c, "k")).isEqualTo("v");
        assertThat(names(a.client())).containsExactly("a", "b", "c");

        a.leave();
        a.leave();
        b.leave();
        assertThatThrownBy(c::leave).hasMessageContaining("the only voting member");
        assertThat(names(c.client())).containsExactly("c");
    }

    @Test
    @Tag("long")
    void aMemberThatNobodyCanReachStaysALearnerAndCanLeave() throws Exception {
        Server etcd = closedLater(SystemEtcd.start(directory.resolve("etcd")));
        EmbeddedMember member = closedLater(host.smallMember("a")
                .flags("--listen-peer-urls=" + Host.freeUrl())
                .join(etcd.endpoint())
                .start());
        Await.until(
                "the warning",
                () -> host.log().stream()
                        .anyMatch(line -> line.contains("can reach this member's --initial-advertise-peer-urls")));
        assertThat(member.ready()).isNotDone();
        member.leave();
        assertThat(etcd.print("member", "list")).hasLineCount(1);
    }

    @Test
    @Tag("long")
    void aRestartedMemberKeepsEtcdsLevelTellsItsNewAddressAndACopyOfItsDataIsRefused() throws Exception {
        Server etcd = closedLater(SystemEtcd.start(directory.resolve("etcd")));
        MemberBuilder builder = host.smallMember("a").join(etcd.endpoint());
        ready(builder).close();
        assertThat(etcd.print("lease", "list")).contains("found 0 leases");
        String moved = Host.freeUrl();
        // The memory engine starts empty, and has no checkpoint after a crash. So its store does not have the level.
        Program.output("sh", "-c", "rm -f \"$0\"/*.snap*", directory.resolve("a/member/snap"));
        try (EmbeddedMember restarted = ready(builder.peerUrls(moved))) {
            assertThat(Host.get(restarted, "/version")).contains("\"etcdserver\":\"3.4");
        }
        Path copy = copyOf("a");
        // A stale flag changes nothing while the recorded URL works.
        EmbeddedMember member = ready(builder.flags("--initial-advertise-peer-urls=" + Host.freeUrl()));

        assertThat(failure(host.smallMember("a").dataDirectory(copy).join(etcd.endpoint())))
                .contains("is a copy", "which is running");
        assertThat(peerUrls(member.client())).contains(moved);
        assertThat(await(member.checkReadiness())).isEmpty();
    }

    @Test
    @Tag("long")
    void aLearnerThatNeverReturnsBlocksNobodyAndOneThatMovesContinues() throws Exception {
        Server etcd = closedLater(SystemEtcd.start(directory.resolve("etcd")));
        for (String name : List.of("abandoned", "moving")) {
            // Nobody can reach it, so it stays a learner.
            try (EmbeddedMember learner = host.smallMember(name)
                    .flags("--listen-peer-urls=" + Host.freeUrl())
                    .join(etcd.endpoint())
                    .start()) {
                Await.until(name, () -> etcd.print("member", "list").contains(name));
                assertThat(await(learner.checkReadiness())).isPresent();
            }
        }
        assertThat(names(ready(host.smallMember("moving").join(etcd.endpoint())).client()))
                .hasSize(2)
                .contains("moving");
        assertThat(names(ready(host.smallMember("abandoned")
                                .join(etcd.endpoint())
                                .replace(true))
                        .client()))
                .hasSize(3)
                .contains("abandoned");
    }

    @Test
    @Tag("long")
    void aMemberThatHasLeftJoinsAgainWithReplaceButNotOneThatWasRemoved() throws Exception {
        Server etcd = closedLater(SystemEtcd.start(directory.resolve("etcd")));
        MemberBuilder builder =
                host.smallMember("a").join(etcd.endpoint()).flags("--wal-dir=" + directory.resolve("wal"));
        ready(builder).leave();
        assertThat(directory.resolve("a/member/snap/departure")).hasContent("left");
        assertThat(failure(builder)).contains("removed");
        ready(builder.replace(true)).leave();
        // The process may die before it has recorded the outcome.
        Files.writeString(directory.resolve("a/member/snap/departure"), "leaving\n");
        EmbeddedMember member = ready(builder);
        assertThat(directory.resolve("wal/member.set-aside")).isDirectoryContaining("glob:**.wal");

        long id = await(member.client().put("k", "v")).getHeader().getMemberId();
        Await.that("the removal")
                .ignoreExceptions()
                .untilAsserted(() -> etcd.print("member", "remove", Long.toHexString(id)));
        assertThat(await(member.failure()).isRemoved()).isTrue();
        assertThat(failure(builder)).contains("removed");
    }

    @Test
    void settingsThatCouldFoundAClusterAreRefused() {
        assertThatThrownBy(() -> host.member("a").join("")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(host.member("a").join(Host.freeUrl()).initialCluster("a=" + Host.freeUrl())::start)
                .hasMessageContaining("remove --initial-cluster");
    }
}
