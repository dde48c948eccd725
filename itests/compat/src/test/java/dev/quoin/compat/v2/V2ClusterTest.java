package dev.quoin.compat.v2;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One tree on etcd and Quoin members of one cluster. */
class V2ClusterTest {

    private final List<Server> servers = new ArrayList<>();

    @AfterEach
    void stop() throws IOException {
        for (Server server : servers) {
            server.close();
        }
    }

    @Test
    void etcdAndQuoinMembersHoldTheSameTree(@TempDir Path directory) throws Exception {
        String first = "http://127.0.0.1:" + Ports.free();
        String second = "http://127.0.0.1:" + Ports.free();
        Server etcdServer = start(Kind.ETCD, directory, "etcd", first, "etcd=" + first, "new");
        V2Client etcd = V2Client.of(etcdServer);
        etcd.ok("PUT", "/v2/keys/before/joining", "value=%FF&ttl=1000");
        etcd.ok("PUT", "/v2/auth/users/root", "{\"user\":\"root\",\"password\":\"by etcd\"}");
        assertThat(new V2Etcdctl(etcdServer.endpoint()).run("member add quoin " + second))
                .startsWith("0 Added member named quoin");
        Server quoinServer =
                start(Kind.QUOIN, directory, "quoin", second, "etcd=" + first + ",quoin=" + second, "existing");
        V2Client quoin = V2Client.of(quoinServer);

        writeThroughBoth(etcd, quoin);
        assertThat(quoin.send("GET", "/v2/stats/leader", "").body()).isEqualTo("{\"message\":\"not current leader\"}");
        JsonObject self = quoin.get("/v2/stats/self").json();
        assertThat(self.get("state").getAsString()).isEqualTo("StateFollower");
        assertThat(self.get("recvAppendRequestCnt").getAsLong()).isPositive();

        assertThat(etcdServer
                        .etcdctl("move-leader", self.get("id").getAsString())
                        .status())
                .isZero();
        quoin.await("/v2/stats/self", "StateLeader");
        writeThroughBoth(quoin, etcd);
        reportsItsFollower(quoin, etcd.get("/v2/stats/self").json().get("id").getAsString());
        changesMembers(quoinServer, etcd, quoin);

        quoin.ok("PUT", "/v2/auth/users/ann", "{\"user\":\"ann\",\"password\":\"by Quoin\",\"roles\":[\"root\"]}");
        quoin.ok("PUT", "/v2/auth/enable", "");
        etcd.await("/v2/auth/enable", "true");
        assertThat(etcd.as("ann:by Quoin").get("/v2/auth/users").body())
                .isEqualTo(quoin.as("root:by etcd").get("/v2/auth/users").body());
    }

    /** Random writes through both, and keys that the leader expires. */
    private static void writeThroughBoth(V2Client leader, V2Client follower) throws IOException {
        long from = leader.get("/v2/keys?quorum=true").index() + 1;
        int turn = 0;
        for (String line : new RandomScript(from).lines(80)) {
            String[] words = line.replaceAll("\\$I-\\d", Long.toString(from)).split(" ", 3);
            if (Set.of("PUT", "POST", "DELETE").contains(words[0]) && !line.matches("DELETE /v2/keys/seed\\d+\\?.*")) {
                V2Client through = turn++ % 2 == 0 ? leader : follower;
                assertThat(through.send(words[0], words[1], words.length > 2 ? words[2] : "")
                                .status())
                        .isLessThan(500);
            }
        }
        assertThat(follower.tree()).isEqualTo(leader.tree());
        try (Call watch = follower.open("/v2/keys/brief?wait=true&stream=true")) {
            long set = leader.ok("PUT", "/v2/keys/brief", "value=x&ttl=0").index();
            assertThat(watch.nextLine()).startsWith("{\"action\":\"set\"");
            assertThat(watch.nextLine())
                    .startsWith("{\"action\":\"expire\"")
                    .contains("\"modifiedIndex\":" + (set + 1));
        }
        assertThat(follower.tree()).doesNotContain("brief").isEqualTo(leader.tree());
    }

    private static void reportsItsFollower(V2Client quoin, String followerId) throws IOException {
        JsonObject follower = quoin.get("/v2/stats/leader")
                .json()
                .getAsJsonObject("followers")
                .getAsJsonObject(followerId);
        assertThat(follower.getAsJsonObject("counts").get("success").getAsLong())
                .isPositive();
        JsonObject latency = follower.getAsJsonObject("latency");
        assertThat(latency.get("average").getAsDouble())
                .isPositive()
                .isBetween(
                        latency.get("minimum").getAsDouble(),
                        latency.get("maximum").getAsDouble());
    }

    private static void changesMembers(Server through, V2Client etcd, V2Client quoin) throws Exception {
        V2Etcdctl etcdctl = new V2Etcdctl(through.endpoint());
        // Without --no-sync, etcdctl asks any member, and Quoin may not have applied a change that etcd has answered.
        String added = etcdctl.run("--no-sync member add third http://127.0.0.1:" + Ports.free());
        Matcher id = Pattern.compile("with ID (\\w+) to cluster").matcher(added);
        assertThat(id.find()).as(added).isTrue();
        assertThat(etcdctl.run("--no-sync member update " + id.group(1) + " http://127.0.0.1:" + Ports.free()))
                .startsWith("0 Updated member");
        etcd.await("/v2/members", quoin.get("/v2/members").body());
        assertThat(quoin.get("/v2/machines").body())
                .isEqualTo(etcd.get("/v2/machines").body());
        assertThat(etcdctl.run("--no-sync member remove " + id.group(1))).startsWith("0 Removed member");
        for (String gone : List.of(id.group(1), "abc")) {
            assertThat(quoin.send("DELETE", "/v2/members/" + gone, ""))
                    .isEqualTo(etcd.send("DELETE", "/v2/members/" + gone, ""));
        }
    }

    private Server start(Kind kind, Path directory, String name, String peerUrl, String cluster, String state)
            throws IOException {
        Server server = Server.startEmbedded(
                kind,
                directory.resolve(name),
                "--enable-v2",
                "--strict-reconfig-check=false",
                "--snapshot-count=20",
                "--election-timeout=3000",
                "--name=" + name,
                "--listen-peer-urls=" + peerUrl,
                "--initial-advertise-peer-urls=" + peerUrl,
                "--initial-cluster=" + cluster,
                "--initial-cluster-state=" + state);
        servers.add(server);
        return server;
    }
}
