package dev.quoin.benchmark;

import java.io.IOException;

/**
 * A closed loop of unary calls.
 *
 * @param clients clients in all, spread over the connections
 * @param settles whether the CPU time includes what the server does after its last answer, such as writing its store
 */
record UnaryOperation(
        String name, int connections, int clients, long requests, Load.RequestSource source, boolean settles)
        implements Operation {

    @Override
    public Figures run(ServerProcess server) throws IOException, InterruptedException {
        try (Connections to = new Connections(server, connections)) {
            // Opens the connections.
            new Load(to.channels(), clients, source).run(Math.min(requests, clients));
            Load load = new Load(to.channels(), clients, source);
            double cpuBefore = server.cpuSeconds();
            double seconds = load.run(requests);
            double cpuAfter = settles ? server.settledCpuSeconds() : server.cpuSeconds();
            return Figures.of(requests, seconds, cpuAfter - cpuBefore, load.latencies());
        }
    }
}
