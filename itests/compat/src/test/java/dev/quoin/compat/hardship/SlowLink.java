package dev.quoin.compat.hardship;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.compat.FailingTransactions;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Server;
import io.grpc.Status;
import java.io.IOException;
import java.util.List;
import java.util.Random;

/** A follower that was down catches up over links of 10 Mbit/s. */
enum SlowLink {
    /** Fewer entries than the 5,000 that a leader keeps behind a snapshot. */
    BY_LOG(600),
    /** More entries than that, and more bytes than the store has. */
    BY_SNAPSHOT(7_500);

    static final int SNAPSHOT_COUNT = 1_000;

    private static final long BITS_PER_SECOND = 10_000_000;
    private static final int ROUND_TRIP_MILLIS = 60;

    /** These take 24 s, which is longer than the time-outs of streams and requests. */
    private static final int MISSED_BYTES = 30_000_000;

    private static final int SURPLUS_MEGABYTES = 8;

    private final int puts;

    SlowLink(int puts) {
        this.puts = puts;
    }

    void run(Trial trial, Row.Target target) throws IOException {
        trial.stage(
                "30 MB behind at 10 Mbit/s",
                side -> fallBehind(side, target.of(side).get(0)));
        trial.load("catches up", side -> awaitCatchUp(side, target.of(side).get(0)));
        trial.stage("caught up", side -> {});
    }

    private void fallBehind(Side side, Server follower) throws IOException {
        follower.kill();
        List<Server> others = side.peersOf(follower);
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
        Troubles.distance(ROUND_TRIP_MILLIS).begin(side, follower);
        others.forEach(peer -> side.cluster().links().bandwidth(peer.name(), follower.name(), BITS_PER_SECOND));
        follower.launch();
    }

    /** Bytes are compared instead of times: a leader that sends the same data again and again wastes the link. */
    private void awaitCatchUp(Side side, Server follower) throws IOException {
        Trial.poll(Await.LIMIT, () -> Side.healthy(follower));
        try (Client client = new Client(follower)) {
            assertThat(client.keyValues()
                            .range(Calls.list(name()).toBuilder()
                                    .setCountOnly(true)
                                    .build())
                            .getCount())
                    .isEqualTo(puts);
        }
        assertThat(max(follower, "etcd_network_snapshot_receive_success") > 0)
                .as("whether the follower of %s received a snapshot", follower.kind())
                .isEqualTo(this == BY_SNAPSHOT);
        long received = max(follower, "etcd_network_peer_received_bytes_total");
        if (received > 2L * MISSED_BYTES) {
            throw Status.RESOURCE_EXHAUSTED
                    .withDescription("received " + received + " bytes for " + MISSED_BYTES + " that were missed")
                    .asRuntimeException();
        }
        assertThat(side.cluster().hash()).isNotEmpty();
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
