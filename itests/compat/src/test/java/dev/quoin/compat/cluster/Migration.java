package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Commands;
import dev.quoin.itests.support.EtcdLevel;
import dev.quoin.itests.support.Etcdutl;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A cluster of etcd under load, and an operator who follows the page step by step. One thread. */
final class Migration implements Closeable {

    /** What the keys of the load begin with; a slash follows. */
    static final String KEYS = "migration";

    private static final int PROGRESS = 50;

    /** The time-out is longer than a member takes to say that it cannot. */
    private static final Workload.Pace PACE = new Workload.Pace(25, 20_000);

    private static final Pattern HASH = Pattern.compile(", (\\d+)$", Pattern.MULTILINE);

    private final Path directory;
    private final Cluster cluster;
    private final List<Integer> ports = new CopyOnWriteArrayList<>();
    private final Workload workload;

    private Cost paid = new Cost(0, 0);

    /** How many leaders there have been, by the term, and how many calls were refused so far. */
    private record Cost(long term, long refused) {}

    private Migration(Path directory, Cluster cluster) throws IOException {
        this.directory = directory;
        this.cluster = cluster;
        cluster.members().forEach(member -> ports.add(member.clientPort()));
        workload = Workload.start(KEYS, cluster.revision(), 1, PACE, () -> List.copyOf(ports));
    }

    /** What is done with a cluster before there is load. */
    @FunctionalInterface
    interface Preparation {
        void prepare(Cluster cluster) throws IOException;
    }

    /** Founds a cluster of three etcd members and begins with the load. */
    static Migration start(Path directory, String... options) throws IOException {
        return start(directory, cluster -> {}, options);
    }

    /** The same, with something to be done before the load begins. */
    static Migration start(Path directory, Preparation preparation, String... options) throws IOException {
        Cluster cluster = Cluster.start(directory, List.of(Kind.ETCD, Kind.ETCD, Kind.ETCD), options);
        try {
            preparation.prepare(cluster);
            Migration migration = new Migration(directory, cluster);
            migration.workload.awaitAcknowledged(PROGRESS);
            migration.paid = migration.cost();
            return migration;
        } catch (IOException | RuntimeException | AssertionError e) {
            cluster.close();
            throw e;
        }
    }

    Cluster cluster() {
        return cluster;
    }

    /** The page's checks before the first step; the snapshot. */
    Path before() throws IOException {
        Path snapshot = directory.resolve("before.db");
        Commands commands = cluster.commands();
        commands.print(cluster.endpoints(), "endpoint", "health");
        commands.print(cluster.endpoints(), "endpoint", "status", "-w", "table");
        assertThat(commands.print(cluster.endpoints(), "alarm", "list")).isEmpty();
        commands.print(cluster.members().get(0).endpoint(), "snapshot", "save", snapshot.toString());
        return snapshot;
    }

    /** Adds a member, waits until it serves, and removes the oldest. */
    Server replaceOne(String step, Kind kind) throws IOException {
        Server leaving = cluster.members().get(0);
        Server added = cluster.add(kind, cluster.leader());
        tellClients(added);
        // With one member more than before and after.
        requireEqualHashes();
        if (cluster.leader() == leaving) {
            cluster.moveLeaderTo(added);
        }
        untellClients(leaving);
        cluster.commands().print(added.endpoint(), "member", "list");
        cluster.remove(leaving, added);
        assertThat(leaving.awaitExit()).isZero();
        cluster.forget(leaving);
        ended(step);
        return added;
    }

    /** Stops a member, and starts one of a kind on its directory. */
    Server takeOver(String step, Server member, Kind kind) throws IOException {
        untellClients(member);
        member.stop();
        if (kind == Kind.ETCD && member.kind() == Kind.QUOIN) {
            Output written = Etcdutl.writeBack(member.data(), EtcdLevel.NAME);
            assertThat(written.status()).as(written.text()).isZero();
        }
        member.as(kind).launch();
        tellClients(member);
        ended(step);
        return member;
    }

    void lead(String step, Server member) throws IOException {
        cluster.moveLeaderTo(member);
        ended(step);
    }

    void preload(String step, Server member) throws IOException {
        Preload.write(member);
        ended(step);
    }

    /** Ends the load; all that was told and seen was right. */
    void finish() throws IOException {
        workload.finish();
        assertThat(cluster.hash()).isNotEmpty();
    }

    /** The load goes on, all members hold the same, and each new leader has cost each client at most one call. */
    private void ended(String step) throws IOException {
        workload.awaitAcknowledged(PROGRESS);
        requireEqualHashes();
        Cost now = cost();
        long leaders = now.term() - paid.term();
        assertThat(now.refused() - paid.refused())
                .as("refused calls in the step '%s', which had %d new leaders: %s", step, leaders, workload.reasons())
                .isLessThanOrEqualTo(Workload.CLIENTS * leaders);
        paid = now;
    }

    /** What was paid so far, told while one leader stays: so each refused call is counted with the term that it cost. */
    private Cost cost() throws IOException {
        List<Cost> costs = new ArrayList<>();
        Await.until("a leader that stays", () -> {
            long term = cluster.term();
            // A call may be told long after that its leader has gone.
            workload.awaitChoice();
            costs.add(0, new Cost(term, workload.refused()));
            return cluster.term() == term;
        });
        return costs.get(0);
    }

    /** As the page says. */
    private void requireEqualHashes() throws IOException {
        long revision = cluster.revision();
        cluster.awaitRevision(revision);
        Server any = cluster.members().get(0);
        cluster.awaitClientUrls(any);
        cluster.commands().print(any.endpoint(), "get", "x", "-w", "json");
        String text = cluster.commands().print(any.endpoint(), "endpoint", "hashkv", "--cluster", "--rev=" + revision);
        Set<String> hashes = new TreeSet<>();
        int count = 0;
        Matcher line = HASH.matcher(text);
        while (line.find()) {
            hashes.add(line.group(1));
            count++;
        }
        assertThat(count).as(text).isEqualTo(cluster.members().size());
        assertThat(hashes).as(text).hasSize(1);
    }

    private void tellClients(Server member) throws IOException {
        cluster.awaitServing(member);
        cluster.commands().print(member.endpoint(), "endpoint", "health");
        ports.add(member.clientPort());
        workload.awaitAcknowledged(PROGRESS);
    }

    private void untellClients(Server member) throws IOException {
        ports.remove(Integer.valueOf(member.clientPort()));
        workload.awaitChoice();
    }

    @Override
    public void close() {
        workload.close();
        cluster.close();
    }
}
