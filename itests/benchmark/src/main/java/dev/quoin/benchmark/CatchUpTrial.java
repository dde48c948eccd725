package dev.quoin.benchmark;

import dev.quoin.benchmark.PacedWrites.Pace;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** One cluster of {@link CatchUpRows}, and what is done to it. Each method returns the figures of one row. */
final class CatchUpTrial implements AutoCloseable {

    private static final int FILL_VALUE_BYTES = 100_000;
    private static final int FILL_CLIENTS = 4;

    /** More than etcd keeps in memory, so that it no longer holds the entries that filled the store. */
    private static final int SMALL_FILL_PUTS = 16_000;

    private static final int REWRITES_BETWEEN_COMPACTIONS = 200;
    private static final Duration CATCH_UP_LIMIT = Duration.ofMinutes(10);

    private final Subject subject;
    private final Pace pace;
    private final ClusterProcesses cluster;

    CatchUpTrial(Subject subject, Pace pace) throws IOException {
        this.subject = subject;
        this.pace = pace;
        cluster = ClusterProcesses.linked(subject, Options.BOTH_CPUS);
    }

    Pace pace() {
        return pace;
    }

    void fill(long storeBytes) throws IOException, InterruptedException {
        cluster.start();
        long keys = storeBytes / FILL_VALUE_BYTES;
        try (Connections to = new Connections(cluster.leader(), 1)) {
            cluster.run(
                    new Load(to.channels(), FILL_CLIENTS, new Requests(0, keys, FILL_VALUE_BYTES).sequentialPuts()),
                    keys);
            cluster.run(new Load(to.channels(), 100, new Requests(keys, 100, 1).puts()), SMALL_FILL_PUTS);
        }
    }

    /** Waits for the checkpoints that the fill has caused. */
    void settle() {
        Await.until(CATCH_UP_LIMIT, () -> "the end of the checkpoints", () -> !writesCheckpoint());
    }

    /** Rewrites a key at full speed until a checkpoint begins. etcd has no checkpoints. */
    void provokeCheckpoint() throws IOException, InterruptedException {
        ServerProcess leader = cluster.leader();
        try (Connections to = new Connections(leader, 1);
                Client client = new Client(leader.server())) {
            Load rewrites = new Load(to.channels(), FILL_CLIENTS, new Requests(0, 1, FILL_VALUE_BYTES).puts());
            while (subject.kind() == Server.Kind.QUOIN && !writesCheckpoint()) {
                cluster.run(rewrites, REWRITES_BETWEEN_COMPACTIONS);
                Await.answer(
                        "a compaction",
                        () -> client.keyValues()
                                .compact(CompactionRequest.newBuilder()
                                        .setRevision(client.revision())
                                        .build()));
            }
        }
    }

    private boolean writesCheckpoint() throws IOException {
        for (ServerProcess member : cluster.members()) {
            try (Stream<Path> files = Files.list(member.server().data().resolve("member/snap"))) {
                if (files.anyMatch(file -> file.toString().endsWith(".checkpoint.tmp"))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** The figures of {@link PacedWrites#finish}, and the seconds in which a checkpoint was being written. */
    double[] duringCheckpoint(long seconds) throws IOException {
        try (PacedWrites writes = new PacedWrites(cluster, pace)) {
            int writing = 0;
            for (long second = 0; second < seconds; second++) {
                Await.millis(1_000);
                writing += writesCheckpoint() ? 1 : 0;
            }
            double[] puts = writes.finish();
            return new double[] {puts[0], puts[1], puts[2], writing};
        }
    }

    /** The figures of {@link PacedWrites#finish}. The puts go to another member than the one that is restarted. */
    double[] rollingRestart() throws IOException {
        List<ServerProcess> members = cluster.members();
        try (PacedWrites writes = new PacedWrites(cluster, pace)) {
            for (int i = 0; i < members.size(); i++) {
                writes.through(members.get((i + 1) % members.size()));
                members.get(i).server().stop();
                members.get(i).launch();
                awaitRead(members.get(i));
            }
            return writes.finish();
        }
    }

    /**
     * Pauses or stops a follower for a time. Returns the snapshots that it is sent, the bytes sent to it for each byte
     * written, the seconds until it serves again, the rate of the writes, and the MiB of the leader's live heap at the
     * end of that time.
     */
    double[] outage(boolean paused, long millis) throws IOException {
        ServerProcess leader = cluster.leader();
        ServerProcess follower = cluster.follower();
        awaitRead(follower);
        Sent before = sentTo(follower);
        try (PacedWrites writes = new PacedWrites(cluster, pace)) {
            if (paused) {
                follower.server().pause();
            } else {
                follower.server().stop();
            }
            Await.millis(millis);
            double heap = leader.liveHeapMebibytes();
            long back = System.nanoTime();
            if (paused) {
                follower.server().resume();
            } else {
                follower.launch();
            }
            awaitRead(follower);
            double seconds = (System.nanoTime() - back) / 1e9;
            double rate = writes.finish()[2];
            awaitRead(follower);
            Sent after = sentTo(follower);
            double bytes = after.bytes() - before.bytes();
            return new double[] {
                after.snapshots() - before.snapshots(), bytes / writes.writtenBytes(), seconds, rate, heap
            };
        }
    }

    /**
     * Adds a learner behind a link that is three times as fast as the writes. Returns the snapshots that it is sent,
     * the seconds until it is less than two seconds behind, and the rate of the writes. A second snapshot ends the row,
     * because each further one would take as long.
     */
    double[] newMember() throws IOException {
        ServerProcess leader = cluster.leader();
        ServerProcess added = cluster.announceLearner(3 * pace.bytesPerSecond());
        try (PacedWrites writes = new PacedWrites(cluster, pace);
                Client atLeader = new Client(leader.server());
                Client atAdded = new Client(added.server())) {
            long begun = System.nanoTime();
            cluster.startAnnounced(added);
            Await.until(CATCH_UP_LIMIT, added::lastLines, () -> {
                long revision = atLeader.status().getHeader().getRevision();
                Await.millis(2_000);
                atAdded.reconnect();
                // A member that is not ready leaves the call unanswered.
                return sentTo(added).snapshots() > 1
                        || (added.hasPublished() && atAdded.status().getHeader().getRevision() >= revision);
            });
            double snapshots = sentTo(added).snapshots();
            double seconds = snapshots > 1 ? Double.NaN : (System.nanoTime() - begun) / 1e9;
            return new double[] {snapshots, seconds, writes.megabytesPerSecond()};
        } finally {
            cluster.remove(added);
        }
    }

    private record Sent(double snapshots, double bytes) {}

    /** By the metrics of the other members. A snapshot counts from its beginning, whether it arrives or not. */
    private Sent sentTo(ServerProcess receiver) throws IOException {
        Server leader = cluster.leader().server();
        long id = Await.answer("the members", () -> Cluster.entry(receiver.server(), leader))
                .orElseThrow()
                .getID();
        String to = "\\{To=\"" + Long.toHexString(id) + "\"\\}";
        double snapshots = 0;
        double bytes = 0;
        for (ServerProcess member : cluster.members()) {
            if (!member.equals(receiver)) {
                snapshots += member.metric("etcd_network_snapshot_send_(success|failures|inflights_total)" + to);
                bytes += member.metric("etcd_network_peer_sent_bytes_total" + to);
            }
        }
        return new Sent(snapshots, bytes);
    }

    private static void awaitRead(ServerProcess member) {
        try (Client client = new Client(member.server())) {
            Await.until(CATCH_UP_LIMIT, member::lastLines, () -> {
                client.reconnect();
                return client.revision() > 0;
            });
        }
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
