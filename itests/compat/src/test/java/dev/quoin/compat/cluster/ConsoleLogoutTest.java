package dev.quoin.compat.cluster;

import static dev.quoin.compat.cluster.Browser.patiently;
import static dev.quoin.itests.support.Server.Kind.ETCD;
import static dev.quoin.itests.support.Server.Kind.QUOIN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.LastRelease;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console's logout in a cluster. */
@Tag("long")
final class ConsoleLogoutTest {

    @Test
    void endsTheTokenOnAnotherMemberAndLeavesOlderMembersInAgreement(@TempDir Path directory) throws Exception {
        try (Cluster cluster = Cluster.of(directory, List.of(QUOIN, QUOIN, QUOIN, ETCD), ConsoleLogoutTest::configure)
                .start()) {
            ConsoleData data = new ConsoleData(cluster.member(0));
            ConsoleData other = new ConsoleData(cluster.member(1));
            data.enableAuth();
            String token = data.tokenOf("reader");
            assertThat(other.readWith(token).statusCode()).isEqualTo(200);

            logOut(cluster.member(0), token);
            patiently()
                    .untilAsserted(
                            () -> assertThat(other.readWith(token).body()).contains("invalid auth token"));

            data.put("/app/key", "afterwards");
            for (Server member : cluster.members()) {
                assertThat(member.print("--user=reader:secret", "get", "/app/key"))
                        .contains("afterwards");
            }
            cluster.member(0).print("--user=root:secret", "auth", "disable");
            assertThat(cluster.hash()).isNotEmpty();
        }
    }

    /** Members with different engines send each other a database image, which has no logouts. */
    @Test
    void endsAJwtOnAMemberThatGetsASnapshotInPlaceOfTheLogout(@TempDir Path directory) throws Exception {
        Path key = Files.writeString(directory.resolve("jwt.key"), "a secret of at least thirty-two bytes");
        Consumer<Server> setUp = server -> server.alwaysEmbedded()
                .flags(
                        "--enable-console",
                        "--bcrypt-cost=4",
                        "--auth-token=jwt,sign-method=HS256,ttl=1h,priv-key=" + key)
                .flags("--compatibility-level=3.6", "--snapshot-count=10", "--snapshot-catchup-entries=1");
        try (Cluster cluster = Cluster.of(directory, List.of(QUOIN), setUp).start()) {
            Server first = cluster.member(0);
            ConsoleData data = new ConsoleData(first);
            data.enableAuth();
            String token = data.tokenOf("reader");
            logOut(first, token);
            for (int i = 0; i < 50; i++) {
                data.put("/app/key", "value " + i);
            }
            first.awaitLine("saved snapshot");

            Server added = cluster.newMember(QUOIN).flags("--storage-backend=mvstore");
            data.v3("cluster/member/add", Map.of("peerURLs", List.of(added.peerUrl())));
            cluster.startAnnounced(added);
            added.awaitLine("imported database image");
            added.awaitReady();
            ConsoleData its = new ConsoleData(added);
            assertThat(its.readWith(data.tokenOf("root")).statusCode()).isEqualTo(200);
            patiently()
                    .untilAsserted(() -> assertThat(its.readWith(token).body()).contains("invalid auth token"));
        }
    }

    private static void logOut(Server member, String token) throws Exception {
        assertThat(Http.send("POST", member.endpoint() + "/console/api/logout", "", "Authorization", token)
                        .statusCode())
                .isEqualTo(200);
    }

    private static void configure(Server server) {
        server.at(Release.INSTALLED).flags("--bcrypt-cost=4");
        if (server.name().equals("m3")) {
            server.program(LastRelease.home().resolve("bin/etcd"));
        } else if (server.kind() == QUOIN) {
            server.alwaysEmbedded().flags("--enable-console");
        }
    }
}
