package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.LogSegment;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Links;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A member whose disk damaged entries that it had acknowledged, and that its backend does not hold. */
@Tag("long")
class RefilledLogTest {

    private static final int KEYS = 30;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final HealthPages pages = new HealthPages();

    @Test
    void getsThemAgainFromALeaderAndDoesNotLeadUntilThen() throws IOException {
        loseAndRefill(List.of(Kind.QUOIN, Kind.QUOIN, Kind.QUOIN));
    }

    @Test
    void getsThemAgainFromAnEtcdLeader() throws IOException {
        loseAndRefill(List.of(Kind.QUOIN, Kind.ETCD, Kind.ETCD));
    }

    private void loseAndRefill(List<Kind> kinds) throws IOException {
        try (Cluster cluster = Cluster.start(directory, kinds)) {
            try {
                Server loser = cluster.members().get(0);
                Server other = cluster.members().get(1);
                lose(cluster, loser, other);
                waits(cluster, loser);
                cluster.links().heal();
                Await.until("ready", () -> pages.isReady(loser));
                Await.until("said so", () -> loser.printed("the log has all entries again"));
                assertThat(note(loser)).doesNotExist();
                cluster.hash();
                leadsAgain(cluster, loser);
            } catch (IOException | AssertionError e) {
                throw new AssertionError(e.getMessage() + cluster.logs(), e);
            }
        }
    }

    /** Its backend is one of before the later half of the entries, one of which is damaged. */
    private void lose(Cluster cluster, Server loser, Server other) throws IOException {
        put(other, "early");
        cluster.hash();
        loser.stop();
        Path backend = loser.data().resolve("member/snap/backend");
        Path early = loser.data().resolveSibling("early");
        copy(backend, early);
        loser.launch();
        cluster.awaitServing(loser);
        put(other, "late");
        cluster.hash();
        loser.stop();
        delete(backend);
        copy(early, backend);
        LogSegment segment = LogSegment.newest(loser.data());
        segment.damage(segment.entries() - KEYS / 2);
    }

    /** Nobody can reach it: what it lacks stays lacking, and it neither leads nor says that it is well. */
    private void waits(Cluster cluster, Server loser) throws IOException {
        for (Server member : cluster.members()) {
            if (member != loser) {
                cluster.links().setBoth(loser.name(), member.name(), Links.Fate.CUT);
            }
        }
        loser.launch();
        Await.until("not ready", () -> pages.ready(loser, "log_disk").contains("[-]log_disk failed: entries up to "));
        assertThat(note(loser)).exists();
        assertThat(pages.metrics(loser)).contains("quoin_server_log_owes_entries 1");
        try (Stream<Path> files = Files.list(loser.data().resolve("member/wal"))) {
            assertThat(files)
                    .as("what can still be read of the log")
                    .anyMatch(file -> file.toString().endsWith(".wal.broken"));
        }
    }

    private static void leadsAgain(Cluster cluster, Server loser) throws IOException {
        String id = Long.toHexString(
                Cluster.entry(loser, cluster.members().get(1)).orElseThrow().getID());
        Await.until("leads", () -> {
            for (Server member : cluster.members()) {
                cluster.etcdctl(member, "move-leader", id);
            }
            return cluster.etcdctl(loser, "endpoint", "status", "-w", "fields")
                    .text()
                    .contains("\"Leader\" : " + Long.toUnsignedString(Long.parseUnsignedLong(id, 16)));
        });
        put(loser, "leading");
        cluster.hash();
    }

    private static void put(Server member, String name) throws IOException {
        for (int i = 0; i < KEYS; i++) {
            Cluster.put(member, "k" + name + i, "v" + i);
        }
    }

    private static Path note(Server member) {
        return member.data().resolve("member/snap/owed");
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> tree = Files.walk(from)) {
            for (Path file : tree.toList()) {
                Files.copy(
                        file,
                        to.resolve(from.relativize(file).toString()),
                        StandardCopyOption.COPY_ATTRIBUTES,
                        LinkOption.NOFOLLOW_LINKS);
            }
        }
    }

    private static void delete(Path directory) throws IOException {
        try (Stream<Path> tree = Files.walk(directory)) {
            for (Path file : tree.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }
}
