package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The last section of {@code distribution/docs/migrating-from-etcd.md}: the step after which etcd 3.4 is kept out. */
@Tag("long")
class RaisedVersionTest {

    private static final String RAISED = "--compatibility-level=3.5";

    /** A leader asks the members for their versions every four seconds. */
    private static final long LOOK_MILLIS = 5_000;

    /** Why etcd gave up: the error where it names one, else the message. */
    private static final Pattern LAST_WORDS = Pattern.compile("\"level\":\"fatal\".*\"(?:msg|error)\":\"([^\"]+)\"");

    private static final String DOWNGRADE =
            "invalid downgrade; server version is lower than determined cluster version";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final HealthPages pages = new HealthPages();

    @Test
    void theVersionRisesWithTheLastMemberAndThenEtcd34IsKeptOut() throws IOException {
        try (Cluster cluster = EmbeddedClusters.start(directory, List.of(Kind.QUOIN, Kind.QUOIN, Kind.QUOIN))) {
            Server first = cluster.members().get(0);
            Server last = cluster.members().get(2);
            putThroughEach(cluster, "before");
            String before = cluster.hash();
            awaitVersion(cluster, "3.4.0");

            raise(cluster, first);
            raise(cluster, cluster.members().get(1));
            // A leader at 3.4 could not raise it anyway. That nothing comes of a look can only be waited for.
            Set<String> whileOneIsLower = cluster.askUnder(first, () -> {
                Await.millis(LOOK_MILLIS);
                return versions(cluster);
            });
            assertThat(whileOneIsLower).containsExactly("3.4.0");

            raise(cluster, last);
            awaitVersion(cluster, "3.5.0");
            assertThat(cluster.hash()).isEqualTo(before);

            requireThatNoEtcdJoins(cluster, first);
            putThroughEach(cluster, "after");
            cluster.hash();
            requireThatNoEtcdGoesOn(last);
        }
    }

    private static void putThroughEach(Cluster cluster, String value) throws IOException {
        for (Server member : cluster.members()) {
            Cluster.put(member, member.name(), value);
        }
    }

    private static void raise(Cluster cluster, Server member) throws IOException {
        member.stop();
        member.launch(RAISED);
        cluster.awaitServing(member);
    }

    private void awaitVersion(Cluster cluster, String version) throws IOException {
        Await.until(
                Await.LIMIT,
                () -> "version " + version + " on all; " + cluster.logs(),
                () -> versions(cluster).equals(Set.of(version)));
    }

    /** What the members say that the cluster's version is. */
    private Set<String> versions(Cluster cluster) throws IOException {
        Set<String> versions = new TreeSet<>();
        for (Server member : cluster.members()) {
            versions.add(pages.clusterVersion(member));
        }
        return versions;
    }

    /** Announced as the page says, it ends before it is one of them. */
    private static void requireThatNoEtcdJoins(Cluster cluster, Server through) throws IOException {
        Server etcd = cluster.announceLearner(Kind.ETCD, through);
        cluster.startAnnounced(etcd);
        assertThat(lastWords(etcd)).containsExactly("incompatible with current running cluster");
        // The same words would come if no member had told it a version.
        assertThat(etcd.printed("cluster version of remote member is not compatible; too high"))
                .as(etcd.log())
                .isTrue();
        cluster.remove(etcd, through);
        cluster.forget(etcd);
    }

    /** On the log of a raised member it ends at each start, though the directory is in etcd's form. */
    private static void requireThatNoEtcdGoesOn(Server member) throws IOException {
        member.stop();
        Output written = Etcdutl.writeBack(member.data(), "3.5");
        assertThat(written.status()).as(written.text()).isZero();
        member.as(Kind.ETCD).launch();
        assertThat(lastWords(member)).containsExactly(DOWNGRADE);
        member.as(Kind.ETCD).launch();
        assertThat(lastWords(member)).containsExactly(DOWNGRADE, DOWNGRADE);
    }

    /** Waits until etcd has ended by itself; why, at this start and those before. */
    private static List<String> lastWords(Server etcd) throws IOException {
        assertThat(etcd.awaitExit()).as(etcd.log()).isEqualTo(1);
        return etcd.lines(LAST_WORDS);
    }
}
