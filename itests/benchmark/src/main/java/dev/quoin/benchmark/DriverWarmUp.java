package dev.quoin.benchmark;

import java.io.IOException;
import java.util.List;

/**
 * Lets the benchmark's own JVM compile its clients, on servers that no row uses. etcd is measured first in each row, so that work would
 * otherwise count against etcd.
 */
final class DriverWarmUp {
    private static final int TLS_ROUNDS = 5;
    private static final int PUTS_PER_ROUND = 15_000;
    private static final int OBJECTS = 3_000;
    private static final int PODS = 300;

    private DriverWarmUp() {}

    static void run(Pair pair) throws IOException, InterruptedException {
        Options options = pair.options();
        if (options.smoke) {
            return;
        }
        System.err.println("    warming up the driver");
        ServerProcess.start(pair.etcd().after(Age.ORDINARY.requests), Options.BOTH_CPUS, false)
                .close();
        try (ServerProcess server = ServerProcess.start(pair.etcd().unused(), Options.BOTH_CPUS, true)) {
            for (int i = 0; i < TLS_ROUNDS; i++) {
                try (Connections to = new Connections(server, Driver.CHANNELS)) {
                    new Load(to.channels(), ProductionRows.CLIENTS, new Requests(Requests.KEYS).puts())
                            .run(PUTS_PER_ROUND);
                }
            }
            String program = System.getenv("KUBE_APISERVER");
            if (program != null && options.groups.contains("--production")) {
                try (ApiServer kubernetes = ApiServer.start(program, List.of(server))) {
                    kubernetes.creationsPerSecond(OBJECTS);
                    new KubernetesMix(kubernetes).requestsPerSecond(PODS);
                }
            }
        }
    }
}
