package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Commands;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Which changes of membership are refused where {@code --strict-reconfig-check} is on, as it is by default. The member that is
 * asked decides by what it sees itself, so that the others may be etcd's.
 */
@Tag("long")
class ReconfigurationTest {

    /** Nobody else is elected meanwhile, so that no answer is lost. */
    private static final String[] OPTIONS = {
        "--strict-reconfig-check=true", "--heartbeat-interval=500", "--election-timeout=5000"
    };

    private static final String[] ADD_ANOTHER = {"member", "add", "another", "--peer-urls=http://127.0.0.1:1"};

    private static final String UNHEALTHY = "Error: etcdserver: unhealthy cluster";
    private static final String NOT_STARTED =
            "Error: etcdserver: re-configuration failed due to not enough started members";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void refusesAndAcceptsWhatEtcdDoesInItsWords() throws IOException {
        Map<Kind, List<String>> outputs = new EnumMap<>(Kind.class);
        for (Kind kind : Kind.values()) {
            outputs.put(kind, life(kind));
        }
        assertThat(outputs.get(Kind.ETCD))
                .extracting(ReconfigurationTest::refusal)
                .containsExactly(UNHEALTHY, UNHEALTHY, "", "", NOT_STARTED, NOT_STARTED, "", "");
        assertThat(outputs.get(Kind.QUOIN)).isEqualTo(outputs.get(Kind.ETCD));
    }

    /** What it answers while one of three is dead, while that one's successor has not started, and when all are well. */
    private List<String> life(Kind kind) throws IOException {
        Path here = Files.createTempDirectory(directory, kind.toString());
        try (Cluster cluster = EmbeddedClusters.start(here, List.of(kind, Kind.ETCD, Kind.ETCD), OPTIONS)) {
            Server asked = cluster.members().get(0);
            Server living = cluster.members().get(1);
            Server dying = cluster.members().get(2);
            cluster.moveLeaderTo(asked);
            cluster.awaitClientUrls(asked);
            Placeholders names = new Placeholders(cluster);
            List<String> answers = new ArrayList<>();

            String dead = id(dying, asked);
            dying.kill();
            awaitUnreachable(dead, asked);
            answers.add(answer(cluster, names, ADD_ANOTHER));
            answers.add(answer(cluster, names, "member", "remove", id(living, asked)));
            answers.add(answer(cluster, names, "member", "remove", dead));

            answers.add(accepted(cluster, names, "member", "add", dying.name(), "--peer-urls=" + dying.peerUrl()));
            answers.add(answer(cluster, names, ADD_ANOTHER));
            answers.add(answer(cluster, names, "member", "remove", id(living, asked)));

            dying.wipe();
            cluster.startAnnounced(dying);
            answers.add(accepted(cluster, names, ADD_ANOTHER));
            answers.add(answer(cluster, names, "member", "remove", id(living, asked)));
            return answers;
        }
    }

    private static String refusal(String answer) {
        return answer.lines()
                .filter(line -> line.startsWith("Error: "))
                .findFirst()
                .orElse("");
    }

    private static String id(Server member, Server asked) {
        Member listed = Cluster.entry(member, asked).orElseThrow();
        return Long.toHexString(listed.getID());
    }

    private static void awaitUnreachable(String id, Server asked) throws IOException {
        HealthPages pages = new HealthPages();
        Await.until(
                "the death of " + id,
                () -> pages.metrics(asked)
                        .lines()
                        .anyMatch(line -> line.startsWith("etcd_network_active_peers{")
                                && line.contains("Remote=\"" + id + "\"")
                                && line.endsWith(" 0")));
    }

    /** Members count as healthy once they have been connected for five seconds; until then this is refused. */
    private static String accepted(Cluster cluster, Placeholders names, String... command) throws IOException {
        List<String> answers = new ArrayList<>();
        Await.until(Await.LIMIT, () -> String.join(" ", command) + ": " + answers, () -> {
            answers.add(0, answer(cluster, names, command));
            return answers.get(0).startsWith("0\n");
        });
        return answers.get(0);
    }

    /** The status and what was printed; the members of a list come in the order of their ids, which are any. */
    private static String answer(Cluster cluster, Placeholders names, String... command) throws IOException {
        Output output = cluster.etcdctl(cluster.members().get(0), command);
        String text = names.of(Commands.withoutRetries(output.text()));
        return output.status() + "\n"
                + Arrays.stream(text.split("[\",\n]")).sorted().collect(Collectors.joining("\n"));
    }
}
