package dev.quoin.benchmark;

import java.io.IOException;
import java.util.List;

/** A program that sends writes to some members of a cluster. Each of its clients has one request under way. */
@FunctionalInterface
interface Driver {

    /** The most gRPC channels that the clients share. */
    int CHANNELS = 30;

    /**
     * Writes of random values to keys of 8 bytes.
     *
     * @param inTransactions whether each put is sent inside a transaction
     */
    record Writes(long keys, int valueBytes, boolean inTransactions) {}

    /** Sends the writes on new connections. The figures have no CPU time. */
    Figures send(List<ServerProcess> members, int clients, Writes writes, long count)
            throws IOException, InterruptedException;

    /** The benchmark's own driver, which uses grpc-java. */
    static Driver java(ClusterProcesses cluster) {
        return (members, clients, writes, count) -> {
            Requests requests = new Requests(0, writes.keys(), writes.valueBytes());
            try (Connections to = new Connections(members, Math.min(clients, CHANNELS))) {
                Load load =
                        new Load(to.channels(), clients, writes.inTransactions() ? requests.txns() : requests.puts());
                return Figures.of(count, cluster.run(load, count), 0, load.latencies());
            }
        };
    }
}
