package dev.quoin.compat.auth;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.HashKVResponse;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Members of etcd and of Quoin with authentication enabled. */
class MixedClusterTest {
    @TempDir
    private Path directory;

    static List<Release> releases() {
        return Release.tested();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void usersTokensAndLeasesWorkThroughEitherMember(Release release) throws IOException {
        try (Cluster cluster = Cluster.of(
                                directory,
                                List.of(Kind.ETCD, Kind.QUOIN),
                                member -> member.alwaysEmbedded()
                                        .at(release)
                                        .flags("--bcrypt-cost=4", "--election-timeout=2000"))
                        .start();
                Rpcs etcd = new Rpcs(cluster.member(0));
                Rpcs quoin = new Rpcs(cluster.member(1))) {
            Server second = cluster.member(1);
            second.awaitAnswer("/version", "\"etcdcluster\":\"" + release + ".0\"");

            etcd.addUser("", "alice", "from etcd");
            quoin.addUser("", "bob", "from quoin");
            String root = quoin.enable("r");
            for (Rpcs issuer : List.of(etcd, quoin)) {
                String alice = issuer.login("alice", "from etcd");
                String bob = issuer.login("bob", "from quoin");
                for (Rpcs asked : List.of(quoin, etcd)) {
                    asked.call(alice, "KV/Put", "key: '/alice/k' value: 'v'");
                    asked.call(bob, "KV/Put", "key: '/bob/k' value: 'v'");
                    assertThat(asked.outcome(bob, "KV/Put", "key: '/alice/k'")).contains("permission denied");
                    assertThat(asked.outcome("", "KV/Put", "key: '/alice/k'")).contains("user name is empty");
                }
            }
            leaseIsGuardedAndExpires(etcd, quoin, root);
            learnerIsPromotedOnlyForRoot(quoin, root, second);
            String old = etcd.login("bob", "from quoin");
            quoin.call(root, "Auth/UserChangePassword", "name: 'bob' password: 'changed'");
            etcd.login("bob", "changed");
            assertThat(etcd.outcome(old, "KV/Range", "key: '/bob/k'")).contains("invalid auth token");
            assertThat(quoin.outcome(old, "KV/Range", "key: '/bob/k'")).contains("invalid auth token");
            assertThat(hash(quoin, root)).isEqualTo(hash(etcd, root));
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void rootsOldJwtRevokesALeaseWhereItDoesInEtcd(Release release) throws IOException {
        Path key = Files.writeString(directory.resolve("jwt.key"), "a key for the tokens of this test alone");
        String jwt = "--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + key;
        try (Cluster cluster = Cluster.of(
                                directory,
                                List.of(Kind.ETCD, Kind.QUOIN),
                                member -> member.alwaysEmbedded()
                                        .at(release)
                                        .flags("--bcrypt-cost=4", "--election-timeout=2000", jwt))
                        .start();
                Rpcs etcd = new Rpcs(cluster.member(0));
                Rpcs quoin = new Rpcs(cluster.member(1))) {
            cluster.member(1).awaitAnswer("/version", "\"etcdcluster\":\"" + release + ".0\"");
            String old = quoin.enable("r");
            for (int id = 1; id <= 2; id++) {
                quoin.call(old, "Lease/LeaseGrant", "TTL: 600 ID: " + id);
                quoin.call(old, "KV/Put", "key: 'k%1$d' lease: %1$d".formatted(id));
            }
            quoin.call(old, "Auth/RoleAdd", "name: 'other'");
            String root = etcd.login("root", "r");

            boolean revoked = etcd.outcome(old, "Lease/LeaseRevoke", "ID: 1").startsWith("OK");
            assertThat(quoin.outcome(old, "Lease/LeaseRevoke", "ID: 2"))
                    .contains(revoked ? "OK" : "revision of auth store is old");
            for (Rpcs member : List.of(etcd, quoin)) {
                assertThat(member.outcome(root, "KV/Range", "key: 'k2'").contains("k2"))
                        .isEqualTo(!revoked);
            }
        }
    }

    /** etcd 3.4 would store an empty password for an entry that has only the hash. */
    @Test
    void aQuorumTakesAPasswordAsItsHashAndALateFounderOf34NeverServes() throws IOException {
        String password = "a marked password";
        List<Kind> kinds = List.of(Kind.QUOIN, Kind.QUOIN, Kind.ETCD);
        try (Cluster cluster =
                Cluster.of(directory, kinds, member -> member.embedded().flags("--bcrypt-cost=4"))) {
            Server first = cluster.member(0).at(Release.named("3.5")).launch();
            cluster.member(1).at(Release.named("3.5")).launch();
            first.awaitAnswer("/version", "\"etcdcluster\":\"3.0.0\"");
            try (Rpcs quoin = new Rpcs(first)) {
                String root = quoin.enable(password);
                Server late = cluster.member(2).launch();
                Await.until(
                        "the refusal of the late member",
                        () -> late.log().matches("(?s).*(invalid downgrade|cannot be downgraded).*"));
                assertThat(quoin.outcome(root, "KV/Put", "key: 'k'")).startsWith("OK");
            }
        }
        try (Stream<Path> files = Files.walk(directory)) {
            assertThat(files.filter(file -> file.toString().endsWith(".wal")))
                    .hasSize(3)
                    .allSatisfy(file -> assertThat(
                                    Files.readString(file, ISO_8859_1).contains(password))
                            .as("%s", file)
                            .isFalse());
        }
    }

    @Test
    void aQuorumWithEtcd34TakesAPasswordInTheFormThatThisMemberNeeds() throws IOException {
        List<Kind> kinds = List.of(Kind.QUOIN, Kind.ETCD, Kind.QUOIN);
        try (Cluster cluster =
                Cluster.of(directory, kinds, member -> member.embedded().flags("--bcrypt-cost=4"))) {
            Server first = cluster.member(0).at(Release.named("3.5")).launch();
            Server etcd = cluster.member(1).launch();
            first.awaitAnswer("/version", "\"etcdcluster\":\"3.0.0\"");
            try (Rpcs quoin = new Rpcs(first)) {
                quoin.enable("r");
            }

            Await.until(
                    "the login on etcd",
                    () -> etcd.etcdctl("--user=root:r", "put", "k", "v").status() == 0);
            assertThat(etcd.etcdctl("--user=root:wrong", "put", "k", "v").status())
                    .isNotZero();
        }
    }

    /** With Quoin as the follower that forwards lease calls, and then as the leader whose expiry etcd has to accept. */
    private static void leaseIsGuardedAndExpires(Rpcs etcd, Rpcs quoin, String root) throws IOException {
        String alice = quoin.login("alice", "from etcd");
        String bob = quoin.login("bob", "from quoin");
        lead(etcd, quoin, root);
        quoin.call(alice, "Lease/LeaseGrant", "ID: 1 TTL: 600");
        quoin.call(alice, "KV/Put", "key: '/alice/held' lease: 1");
        assertThat(quoin.outcome(alice, "Lease/LeaseTimeToLive", "ID: 1 keys: true"))
                .contains("/alice/held");
        assertThat(quoin.outcome(alice, "Lease/LeaseKeepAlive", "ID: 1")).contains("TTL: 600");
        assertThat(quoin.outcome(bob, "Lease/LeaseTimeToLive", "ID: 1 keys: true"))
                .contains("permission denied");
        assertThat(quoin.outcome(bob, "Lease/LeaseKeepAlive", "ID: 1")).contains("permission denied");
        lead(quoin, etcd, root);
        Await.until("a key with a short lease", () -> {
            quoin.outcome(alice, "Lease/LeaseGrant", "ID: 2 TTL: 1");
            return quoin.outcome(alice, "KV/Put", "key: '/alice/short' lease: 2")
                    .startsWith("OK");
        });
        Await.until("the expiry", () -> {
            String outcome = etcd.outcome(alice, "KV/Range", "key: '/alice/short'");
            return outcome.startsWith("OK") && !outcome.contains("/alice/short");
        });
    }

    private static void learnerIsPromotedOnlyForRoot(Rpcs quoin, String root, Server server) throws IOException {
        String peerUrl = server.peerUrl();
        assertThat(promoteAtPeerPort(peerUrl, "")).as(server.log()).isEqualTo(403);
        assertThat(promoteAtPeerPort(peerUrl, quoin.login("bob", "from quoin"))).isEqualTo(403);
        assertThat(promoteAtPeerPort(peerUrl, root)).as("no such member").isEqualTo(404);
    }

    private static int promoteAtPeerPort(String peerUrl, String token) throws IOException {
        return Http.send("POST", peerUrl + "/members/promote/5", "", "Authorization", token)
                .statusCode();
    }

    private static void lead(Rpcs next, Rpcs other, String root) throws IOException {
        Await.until("the leadership transfer", () -> {
            StatusResponse status = (StatusResponse) next.call(root, "Maintenance/Status", "");
            long id = status.getHeader().getMemberId();
            if (status.getLeader() != id) {
                other.outcome(root, "Maintenance/MoveLeader", "targetID: " + Long.toUnsignedString(id));
            }
            return status.getLeader() == id
                    && other.outcome(root, "KV/Range", "key: 'k'").startsWith("OK");
        });
    }

    static String hash(Rpcs member, String root) {
        member.call(root, "KV/Range", "key: 'k'");
        HashKVResponse response = (HashKVResponse) member.call(root, "Maintenance/HashKV", "");
        return response.getHash() + " at " + response.getHeader().getRevision();
    }
}
