package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Commands;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The unmodified {@code etcdctl} against three members of Quoin prints what it prints against three of etcd. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class EtcdctlTest {

    /** One revision each; then there is a deletion, which is revision 22. */
    private static final int KEYS = 20;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path directory;

    private final Map<Kind, Cluster> clusters = new TreeMap<>();
    private final Map<Kind, Placeholders> placeholders = new TreeMap<>();

    @BeforeAll
    void startBoth() throws IOException {
        for (Kind kind : Kind.values()) {
            Cluster cluster = Cluster.of(
                            Files.createTempDirectory(directory, kind.toString()),
                            List.of(kind, kind, kind),
                            member -> member.embedded().at(Release.INSTALLED).flags("--strict-reconfig-check=false"))
                    .start();
            clusters.put(kind, cluster);
            placeholders.put(kind, new Placeholders(cluster));
            for (Server member : cluster.members()) {
                cluster.awaitClientUrls(member);
            }
            for (int i = 0; i < KEYS; i++) {
                write(cluster, i + 2, "put", "k" + i % 7, "value " + i);
            }
            write(cluster, KEYS + 2, "del", "k3");
            Await.until("a compaction", () -> {
                Output made = cluster.commands().run(cluster.endpoints(), "compaction", "9");
                // Said too where it was made before.
                return made.text().contains("compacted");
            });
            // The revision alone does not tell whether a member has heard of the compaction.
            cluster.awaitServing();
        }
    }

    /** Makes one revision, also where an answer is lost between two leaders and the change is not. */
    private static void write(Cluster cluster, long revision, String... command) throws IOException {
        Await.until("revision " + revision, () -> {
            Output made = cluster.commands().run(cluster.endpoints(), command);
            return made.status() == 0 || cluster.revision() >= revision;
        });
    }

    @AfterAll
    void stopBoth() {
        clusters.values().forEach(Cluster::close);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "member list",
                "member list -w table",
                "member list -w json",
                "member list -w fields",
                "endpoint status",
                "endpoint status -w table",
                "endpoint status --cluster -w table",
                "endpoint status --cluster -w json",
                "endpoint status --cluster -w fields",
                "endpoint health",
                "endpoint health --cluster -w table",
                "endpoint health --cluster -w json",
                "endpoint hashkv --cluster --rev=22",
                "endpoint hashkv --cluster --rev=22 -w table",
                "endpoint hashkv --cluster --rev=15 -w fields",
                "endpoint hashkv --cluster --rev=5",
                "endpoint hashkv --cluster --rev=500",
                "alarm list",
                "get k --prefix",
                "get k --prefix --rev=12",
                "get k --prefix --rev=5",
                "defrag --cluster",
                "lock held -- echo inside",
                "lock held -- false",
                "move-leader 1",
                "member promote 1",
                "member remove 1",
                "member update 1 --peer-urls=http://127.0.0.1:1"
            })
    void printsWhatItPrintsOfEtcd(String command) throws IOException {
        requireSame(command.split(" "));
    }

    @Test
    void listsLeasesAlike() throws IOException {
        Map<Kind, String> texts = new TreeMap<>();
        for (Kind kind : Kind.values()) {
            Cluster cluster = clusters.get(kind);
            Server leader = cluster.members().get(0);
            Output listed = cluster.askUnder(leader, () -> {
                // Commands of other tests leave leases behind that live for some seconds more.
                for (String id : leases(cluster.etcdctl(leader, "lease", "list").text())) {
                    cluster.etcdctl(leader, "lease", "revoke", id);
                }
                cluster.etcdctl(leader, "lease", "grant", "3600");
                cluster.etcdctl(leader, "lease", "grant", "3600");
                return cluster.etcdctl(leader, "lease", "list");
            });
            texts.put(kind, placeholders.get(kind).of(listed.toString()));
        }
        assertThat(texts.get(Kind.ETCD)).contains("found 2 leases");
        assertThat(texts.get(Kind.QUOIN)).isEqualTo(texts.get(Kind.ETCD));
    }

    private static List<String> leases(String text) {
        return Pattern.compile("\\b[0-9a-f]{16}\\b")
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .toList();
    }

    @Test
    void saysTheSameOfALeadershipTransfer() throws IOException {
        Map<Kind, String> texts = new TreeMap<>();
        for (Kind kind : Kind.values()) {
            Cluster cluster = clusters.get(kind);
            Server leader = cluster.members().get(0);
            Server heir = cluster.members().get(1);
            String id = Long.toHexString(Cluster.entry(heir, heir).orElseThrow().getID());
            Output wrong = cluster.askUnder(leader, () -> cluster.etcdctl(heir, "move-leader", id));
            List<Output> right = new ArrayList<>();
            Await.until("a leadership transfer that no election forestalls", () -> {
                cluster.moveLeaderTo(leader);
                right.add(0, cluster.etcdctl(leader, "move-leader", id));
                return right.get(0).status() == 0;
            });
            texts.put(kind, placeholders.get(kind).of(wrong + "\n" + right.get(0)));
        }
        assertThat(texts.get(Kind.QUOIN)).isEqualTo(texts.get(Kind.ETCD));
    }

    @Test
    void givesAMemberAnotherPeerUrlAndTheFirstOneBack() throws IOException {
        Map<Kind, String> texts = new TreeMap<>();
        for (Kind kind : Kind.values()) {
            Cluster cluster = clusters.get(kind);
            String asked = cluster.members().get(0).endpoint();
            Server changed = cluster.members().get(1);
            String id =
                    Long.toHexString(Cluster.entry(changed, cluster.members().get(0))
                            .orElseThrow()
                            .getID());
            // The same place by another name: the others reach it all the while.
            String other = changed.peerUrl().replace("127.0.0.1", "localhost");
            StringBuilder text = new StringBuilder();
            for (String url : List.of(other, changed.peerUrl())) {
                text.append(cluster.commands().print(asked, "member", "update", id, "--peer-urls=" + url));
                text.append(cluster.commands().print(asked, "member", "list"));
            }
            texts.put(kind, placeholders.get(kind).of(text.toString().replace(other, "OTHER-URL")));
            // The next test may ask any member for its URLs, and each applies the change in its own time.
            cluster.awaitServing();
        }
        assertThat(texts.get(Kind.ETCD)).contains("updated in cluster", "OTHER-URL");
        assertThat(texts.get(Kind.QUOIN)).isEqualTo(texts.get(Kind.ETCD));
    }

    @Test
    void savesSnapshotsOfTheSameStatus() throws IOException {
        Map<Kind, String> texts = new TreeMap<>();
        for (Kind kind : Kind.values()) {
            Cluster cluster = clusters.get(kind);
            Server follower = cluster.members().get(2);
            Path file = directory.resolve("saved-" + kind);
            // It may not have heard yet of the last that was written.
            cluster.awaitServing(follower);
            // The lines on the way bear times.
            assertThat(cluster.commands().print(follower.endpoint(), "snapshot", "save", file.toString()))
                    .endsWith("Snapshot saved at " + file + "\n");
            texts.put(kind, cluster.commands().print(follower.endpoint(), "snapshot", "status", file.toString()));
        }
        // Hash over ids and all, without leading zeros, revision, keys, size.
        String status = "[0-9a-f]{1,8}, (\\d+), \\d+, [0-9.]+ [kM]?B\\n";
        assertThat(texts.values()).allMatch(text -> text.matches(status));
        assertThat(texts.get(Kind.QUOIN).replaceAll(status, "$1"))
                .isEqualTo(texts.get(Kind.ETCD).replaceAll(status, "$1"));
    }

    @Test
    void electsOneAndTheOtherWhenThatResigns() throws IOException {
        Map<Kind, String> texts = new TreeMap<>();
        for (Kind kind : Kind.values()) {
            List<String> endpoints =
                    clusters.get(kind).members().stream().map(Server::endpoint).toList();
            try (Program observer = Tool.start(directory, endpoints.get(2), "elect", "-l", "post");
                    Program first = Tool.start(directory, endpoints.get(0), "elect", "post", "one")) {
                String texts1 = Tool.awaitLines(first, 2);
                try (Program second = Tool.start(directory, endpoints.get(1), "elect", "post", "other")) {
                    Tool.awaitLines(observer, 2);
                    assertThat(second.log()).isEmpty();
                    assertThat(first.stop()).isZero();
                    String texts2 = Tool.awaitLines(second, 2);
                    texts.put(kind, placeholders.get(kind).of(texts1 + texts2 + Tool.awaitLines(observer, 4)));
                    assertThat(second.stop()).isZero();
                    assertThat(observer.stop()).isZero();
                }
            }
        }
        assertThat(texts.get(Kind.QUOIN)).isEqualTo(texts.get(Kind.ETCD));
    }

    @Test
    void locksOneAfterTheOther() throws IOException {
        for (Kind kind : Kind.values()) {
            List<Server> members = clusters.get(kind).members();
            try (Program first = Tool.start(directory, members.get(0).endpoint(), "lock", "gate")) {
                String key = Tool.awaitLines(first, 1);
                assertThat(placeholders.get(kind).of(key)).isEqualTo("gate/LEASE");
                try (Program second = Tool.start(directory, members.get(1).endpoint(), "lock", "gate")) {
                    Cluster cluster = clusters.get(kind);
                    Await.until(
                            "the second in the queue",
                            () -> cluster.commands()
                                            .print(members.get(2).endpoint(), "get", "gate/", "--prefix", "--keys-only")
                                            .strip()
                                            .lines()
                                            .filter(line -> !line.isEmpty())
                                            .count()
                                    == 2);
                    assertThat(second.log()).isEmpty();
                    assertThat(first.stop()).isZero();
                    assertThat(Tool.awaitLines(second, 1)).isNotEqualTo(key);
                    assertThat(second.stop()).isZero();
                }
            }
        }
    }

    /** From one cluster to the other, what is there and what comes. */
    @ParameterizedTest
    @org.junit.jupiter.params.provider.EnumSource(Kind.class)
    void mirrors(Kind from) throws IOException {
        Cluster source = clusters.get(from);
        Cluster target = clusters.get(from == Kind.QUOIN ? Kind.ETCD : Kind.QUOIN);
        Commands commands = source.commands();
        String prefix = "mirror-" + from + "/";
        String mirrored = "copy-" + from + "/";
        for (int i = 0; i < KEYS; i++) {
            commands.print(source.endpoints(), "put", prefix + i, "before " + i);
        }
        try (Program mirror = Tool.start(
                directory,
                source.endpoints(),
                "make-mirror",
                "--prefix=" + prefix,
                "--dest-prefix=" + mirrored,
                target.members().get(0).endpoint())) {
            String beforehand = commands.print(source.endpoints(), "get", prefix, "--prefix");
            await(target, mirrored, beforehand.replace(prefix, mirrored));
            commands.print(source.endpoints(), "put", prefix + 3, "after");
            commands.print(source.endpoints(), "del", prefix + 4);
            commands.print(source.endpoints(), "put", prefix + "new", "after");
            String afterwards = commands.print(source.endpoints(), "get", prefix, "--prefix");
            await(target, mirrored, afterwards.replace(prefix, mirrored));
            assertThat(mirror.log()).isEmpty();
        }
    }

    private static void await(Cluster cluster, String prefix, String text) throws IOException {
        Await.until(
                "the mirror at " + prefix,
                () -> cluster.commands()
                        .print(cluster.endpoints(), "get", prefix, "--prefix")
                        .equals(text));
    }

    private void requireSame(String... command) throws IOException {
        Map<Kind, String> texts = new TreeMap<>();
        for (Kind kind : Kind.values()) {
            Cluster cluster = clusters.get(kind);
            // Of several it asks any one, whose id it may print.
            String endpoints =
                    command[0].equals("member") ? cluster.members().get(0).endpoint() : cluster.endpoints();
            // Some tell who leads.
            Output output = cluster.askUnder(
                    cluster.members().get(0), () -> cluster.commands().run(endpoints, command));
            texts.put(
                    kind,
                    "status " + output.status() + "\n" + placeholders.get(kind).of(output.text()));
        }
        assertThat(texts.get(Kind.QUOIN)).isEqualTo(texts.get(Kind.ETCD));
    }
}
