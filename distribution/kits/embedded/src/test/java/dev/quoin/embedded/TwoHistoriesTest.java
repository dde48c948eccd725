package dev.quoin.embedded;

import static dev.quoin.embedded.Host.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.SystemEtcd;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.MemberAddResponse;
import dev.quoin.rpc.etcdserverpb.MemberPromoteRequest;
import dev.quoin.rpc.grpc.etcdserverpb.ClusterGrpc;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A member that has bootstrapped its cluster alone meets a leader that its log does not name. */
@Tag("long")
class TwoHistoriesTest extends ClusterFixture {
    @Test
    void aFounderThatLostItsDiskStopsAndCanJoinAnew() throws Exception {
        String url = Host.freeUrl();
        MemberBuilder founder = host.smallMember("a").clientUrls(url);
        List<MemberBuilder> others =
                List.of(host.smallMember("b").join(url), host.smallMember("c").join(url));
        EmbeddedMember a = ready(founder);
        await(a.client().put("owner", "old"));
        List.of(ready(others.get(0)), ready(others.get(1)), a).forEach(EmbeddedMember::close);

        a = ready(founder.dataDirectory(directory.resolve("new disk")));
        await(a.client().put("owner", "new"));
        closedLater(others.get(0).start());
        EmbeddedMember c = ready(others.get(1));

        assertThat(await(a.failure())).hasMessageContaining("another history");
        assertThat(failure(founder))
                .contains("another history", "--join-replace")
                .containsPattern(
                        "This member is a at http.* and revision 2. The other side is [bc] at http.* and revision 2");
        assertThat(Host.value(
                        ready(founder.join(c.clientUrls().get(0).toString()).replace(true)), "owner"))
                .isEqualTo("old");
        assertThat(directory.resolve("new disk/member.given-up-1/wal")).isDirectory();
    }

    @Test
    void aFounderFollowsItsOwnClusterThoughAllOthersWereReplacedMeanwhile() throws Exception {
        String url = Host.freeUrl();
        MemberBuilder founder = host.smallMember("a").clientUrls(url).flags("--compatibility-level=3.4");
        EmbeddedMember a = ready(founder);
        EmbeddedMember b = ready(host.smallMember("b").join(url).flags("--strict-reconfig-check=false"));
        EmbeddedMember c = ready(host.smallMember("c").join(url).flags("--strict-reconfig-check=false"));
        a.close();
        Server etcd = addEtcd(b, "d");
        addEtcd(b, "e");
        c.leave();
        b.leave();
        Await.that("a write").ignoreExceptions().untilAsserted(() -> etcd.print("put", "k", "v"));

        assertThat(Host.value(ready(founder), "k")).isEqualTo("v");
    }

    private Server addEtcd(EmbeddedMember member, String name) throws Exception {
        SystemEtcd.assumeInstalled();
        String peer = Host.freeUrl();
        await(member.client().get("k"));
        MemberAddResponse added = await(member.client()
                .call(
                        ClusterGrpc.getMemberAddMethod(),
                        MemberAddRequest.newBuilder()
                                .addPeerURLs(peer)
                                .setIsLearner(true)
                                .build()));
        String cluster = added.getMembersList().stream()
                .map(each -> (each.getName().isEmpty() ? name : each.getName()) + "=" + each.getPeerURLs(0))
                .collect(Collectors.joining(","));
        Server etcd = closedLater(
                Server.of(Server.Kind.ETCD, directory.resolve(name)).named(name).peerUrl(peer));
        etcd.flags("--initial-cluster=" + cluster, "--initial-cluster-state=existing", "--strict-reconfig-check=false")
                .start();
        MemberPromoteRequest promotion = MemberPromoteRequest.newBuilder()
                .setID(added.getMember().getID())
                .build();
        Await.until(
                "the promotion",
                () -> await(member.client()
                        .call(ClusterGrpc.getMemberPromoteMethod(), promotion)
                        .handle((done, failure) -> failure == null)));
        return etcd;
    }
}
