package dev.quoin.itests.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.MemberAddRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** The steps of an upgrade or a migration, on a cluster whose members may be any release of etcd, or an embedded Quoin at any level. */
public final class RollingUpgrade implements Closeable {
    private final Path directory;
    private @Nullable Cluster cluster;
    private int writes;

    public RollingUpgrade(Path directory) {
        this.directory = directory;
    }

    /** Bootstraps the cluster(). Each member listens before the next one starts. */
    public List<Server> bootstrap(Release release, List<Kind> kinds, String... flags) throws IOException {
        cluster = Cluster.of(
                directory, kinds, member -> member.alwaysEmbedded().at(release).flags(flags));
        for (Server member : cluster().members()) {
            member.launch();
            await(
                    member + " listens",
                    () -> Http.tryGet(member.peerUrl() + "/version").orElse("").contains("etcdserver"));
        }
        awaitVersion(release);
        return cluster().members();
    }

    /** Adds a voter, with the flags of the first members, and starts it. */
    public Server join(Kind kind, Release release) throws IOException {
        Server member = cluster().newMember(kind).at(release);
        MemberAddRequest add =
                MemberAddRequest.newBuilder().addPeerURLs(member.peerUrl()).build();
        try (Client client = new Client(cluster().member(0))) {
            await(
                    "the addition of " + member,
                    () -> Cluster.entry(member, cluster().member(0)).isPresent()
                            || client.cluster().memberAdd(add).hasMember());
        }
        cluster().startAnnounced(member);
        verify();
        return member;
    }

    /** Stops a member and starts it on its directory, which is written back if etcd takes over from Quoin. */
    public void restart(Server member, Kind kind, Release release) throws IOException {
        member.stop();
        if (member.kind() == Kind.QUOIN && kind == Kind.ETCD) {
            Output written = Etcdutl.writeBack(member.data(), release.toString());
            assertThat(written.status()).as(written.text()).isZero();
        }
        member.as(kind).at(release).launch();
        verify();
    }

    /** Writes through every member, and waits until all have the same history. */
    public void verify() {
        cluster().awaitServing();
        for (Server member : cluster().members()) {
            Cluster.put(member, "key" + writes++, "value");
        }
        cluster().hash();
        ByteString all = ByteString.copyFrom(new byte[1]);
        RangeRequest count = RangeRequest.newBuilder()
                .setKey(all)
                .setRangeEnd(all)
                .setCountOnly(true)
                .build();
        for (Server member : cluster().members()) {
            try (Client client = new Client(member)) {
                assertThat(Await.answer(
                                "a count", () -> client.keyValues().range(count).getCount()))
                        .as("keys of %s", member)
                        .isEqualTo(writes);
            }
        }
    }

    public void lead(Server wanted) {
        cluster().moveLeaderTo(wanted);
    }

    public void awaitVersion(Release release) {
        awaitPage("/version", "\"etcdcluster\":\"" + release + ".0\"");
    }

    /** Waits until a page on the client port of every member contains a text. */
    public void awaitPage(String path, String text) {
        cluster().members().forEach(member -> member.awaitAnswer(path, text));
    }

    /** Waits for a condition; fails at once if a member has exited. */
    public void await(String what, Callable<Boolean> condition) {
        Await.until(Await.LIMIT, () -> what + cluster().logs(), () -> {
            for (Server member : cluster().members()) {
                assertThat(member.hasExited())
                        .as(() -> "an exit before " + what + "; " + member.tail())
                        .isFalse();
            }
            return condition.call();
        });
    }

    private Cluster cluster() {
        return Objects.requireNonNull(cluster, "not bootstrapped");
    }

    @Override
    public void close() {
        if (cluster != null) {
            cluster.close();
        }
    }
}
