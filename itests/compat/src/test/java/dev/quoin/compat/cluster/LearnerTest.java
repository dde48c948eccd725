package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Commands;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A learner is refused what etcd refuses it, until it has caught up and votes. */
@Tag("long")
class LearnerTest {

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void isAloneServesNoClientsAndIsPromotedWhenItHasCaughtUp() throws IOException {
        Map<Kind, List<String>> outputs = new TreeMap<>();
        for (Kind kind : Kind.values()) {
            outputs.put(kind, life(kind));
        }
        assertThat(outputs.get(Kind.ETCD))
                .anyMatch(text -> text.contains("can only promote a learner member which is in sync with leader"))
                .anyMatch(text -> text.contains("too many learner members in cluster"))
                .anyMatch(text -> text.contains("rpc not supported for learner"));
        assertThat(outputs.get(Kind.QUOIN)).isEqualTo(outputs.get(Kind.ETCD));
    }

    private List<String> life(Kind kind) throws IOException {
        try (Cluster cluster =
                EmbeddedClusters.start(Files.createTempDirectory(directory, kind.toString()), List.of(kind))) {
            Server initial = cluster.members().get(0);
            cluster.etcdctl(initial, "put", "key", "value");
            Server learner = cluster.announceLearner(kind, initial);
            Placeholders names = new Placeholders(cluster);
            List<Output> answers = new ArrayList<>();
            String id = Long.toHexString(
                    Cluster.entry(learner, initial).orElseThrow().getID());
            answers.add(cluster.etcdctl(initial, "member", "promote", id));
            answers.add(
                    cluster.etcdctl(initial, "member", "add", "other", "--learner", "--peer-urls=http://127.0.0.1:1"));

            cluster.startAnnounced(learner);
            Await.until(
                    "the learner has the key",
                    () -> cluster.etcdctl(learner, "get", "key", "--consistency=s")
                            .text()
                            .equals("key\nvalue\n"));
            // etcdctl tries a read or a grant 100 times, and its pauses alone take half of the default time-out.
            String timeout = "--command-timeout=60s";
            answers.add(cluster.etcdctl(learner, "get", "key", timeout));
            answers.add(cluster.etcdctl(learner, "put", "key", "other"));
            answers.add(cluster.etcdctl(learner, "lease", "grant", "100", timeout));
            answers.add(cluster.etcdctl(learner, "member", "list"));
            answers.add(cluster.etcdctl(initial, "move-leader", id));

            cluster.promote(learner, initial);
            cluster.awaitServing(learner);
            // Two voters may lose each other and elect.
            answers.add(cluster.askUnder(initial, () -> cluster.etcdctl(learner, "put", "key", "other")));
            answers.add(cluster.askUnder(initial, () -> cluster.etcdctl(initial, "get", "key")));
            cluster.awaitClientUrls(initial);
            answers.add(cluster.etcdctl(initial, "member", "list"));
            return answers.stream()
                    .map(answer ->
                            names.of("status " + answer.status() + "\n" + Commands.withoutRetries(answer.text())))
                    .toList();
        }
    }
}
