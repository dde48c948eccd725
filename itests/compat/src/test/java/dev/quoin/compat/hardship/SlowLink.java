package dev.quoin.compat.hardship;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.compat.FailingTransactions;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** A follower that was down catches up over links of 10 Mbit/s. */
enum SlowLink {
    /** More entries than the 5,000 that a leader keeps behind a snapshot, and more bytes than the store has. */
    BY_SNAPSHOT(7_500),
    /** Fewer entries than that. */
    BY_LOG(300);

    static final int SNAPSHOT_COUNT = 1_000;

    private static final long BITS_PER_SECOND = 10_000_000;
    private static final int ROUND_TRIP_MILLIS = 60;

    /** These take 12 s, which is longer than the time-outs of streams and requests. */
    private static final int MISSED_BYTES = 15_000_000;

    private static final int SURPLUS_MEGABYTES = 8;

    private final int puts;

    SlowLink(int puts) {
        this.puts = puts;
    }

    void fallBehind(TroubledCluster cluster, Server follower) throws IOException {
        follower.kill();
        List<Server> others = cluster.peersOf(follower);
        try (Client client = new Client(others.get(0))) {
            FailingTransactions.write(client, this == BY_SNAPSHOT ? SURPLUS_MEGABYTES : 0);
            Bursts.inParallel(puts, index -> {
                byte[] value = new byte[MISSED_BYTES / puts];
                new Random(index).nextBytes(value);
                Calls.retried(
                        client,
                        () -> client.keyValues()
                                .put(Calls.put(name() + index, ByteString.copyFrom(value))
                                        .build()));
            });
        }
        new Troubles(cluster).distance(follower, ROUND_TRIP_MILLIS);
        others.forEach(peer -> cluster.links().bandwidth(peer.name(), follower.name(), BITS_PER_SECOND));
        follower.launch();
    }

    /** Bytes are compared instead of times: a leader that sends the same data again and again wastes the link. */
    void awaitCatchUp(Server follower) {
        follower.awaitHealthy();
        RangeRequest missed = Calls.list(name()).toBuilder().setCountOnly(true).build();
        try (Client client = new Client(follower)) {
            assertThat(Calls.retried(client, () -> client.keyValues().range(missed))
                            .getCount())
                    .isEqualTo(puts);
        }
        assertThat(max(follower, "etcd_network_snapshot_receive_success") > 0)
                .as("whether the follower of %s received a snapshot", follower.kind())
                .isEqualTo(this == BY_SNAPSHOT);
        assertThat(max(follower, "etcd_network_peer_received_bytes_total")).isLessThanOrEqualTo(2L * MISSED_BYTES);
    }

    /** The highest value for any sender, because a new leader has to begin its own transfer. */
    private static long max(Server member, String metric) {
        return (long) member.page("/metrics")
                .lines()
                .filter(line -> line.startsWith(metric + "{"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .max()
                .orElse(0);
    }
}
