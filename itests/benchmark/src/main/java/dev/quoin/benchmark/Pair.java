package dev.quoin.benchmark;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * An etcd, and Quoin at the same compatibility level.
 *
 * @param version that of the etcd
 * @param coldBaseline whether the etcd is another Quoin, which needs the same warm-up
 */
record Pair(Options options, String version, boolean coldBaseline, Subject etcd, Subject quoin) {
    private static final long WARM_UP = 300_000;

    static Pair of(Options options, Path etcd) throws IOException {
        String described = Program.output(etcd, "--version");
        String version = described.split("\\s+", -1)[2];
        String level = "--compatibility-level=" + version.substring(0, version.lastIndexOf('.'));
        return new Pair(
                options,
                version,
                described.contains("Quoin"),
                new Subject(Server.Kind.ETCD, List.of(etcd.toString()), List.of()),
                new Subject(
                        Server.Kind.QUOIN,
                        List.of(Distribution.program("etcd").toString()),
                        options.engine.isEmpty()
                                ? List.of(level)
                                : List.of(level, "--storage-backend=" + options.engine),
                        options.bundles));
    }

    /** The pair for the v2 API, which the newest etcd no longer has. */
    Pair withV2() throws IOException {
        Pair old = of(options, options.etcdWithV2);
        return new Pair(
                options, old.version, old.coldBaseline, old.etcd.with("--enable-v2"), old.quoin.with("--enable-v2"));
    }

    /** Writes all {@link Requests#KEYS} keys and reads them, so that the JIT compiler has done its work. */
    void warmUp(ServerProcess server) throws IOException, InterruptedException {
        long requests = options.unscaled(WARM_UP, 30) / 3;
        long reads = server.subject().kind() == Server.Kind.ETCD && !coldBaseline ? requests / 10 : requests;
        Requests source = new Requests(Requests.KEYS);
        try (Connections to = new Connections(server, options.width(100))) {
            new Load(to.channels(), options.width(1000), source.sequentialPuts()).run(requests);
            new Load(to.channels(), options.width(1000), source.ranges(true)).run(reads);
            new Load(to.channels(), options.width(1000), source.ranges(false)).run(reads);
        }
    }

    /** A closed loop of unary calls, named with its connections and clients. */
    Operation unary(String what, int connections, int clients, long requests, Load.RequestSource source) {
        return new UnaryOperation(
                what + " " + connections + "/" + clients,
                options.width(connections),
                options.width(clients),
                options.scaled(requests),
                source,
                !options.smoke);
    }

    /** Prints the rows that are asked for. Quoin first runs each uncounted: every kind of load has its own code to compile. */
    void compare(List<Operation> operations, ServerProcess ofEtcd, ServerProcess ofQuoin)
            throws IOException, InterruptedException {
        for (Operation operation : wanted(operations)) {
            for (int i = 0; i < options.unscaled(2, 0); i++) {
                operation.run(ofQuoin);
                if (coldBaseline) {
                    operation.run(ofEtcd);
                }
            }
            Comparison comparison = new Comparison(operation.name());
            for (int round = 0; round < options.rounds; round++) {
                comparison.add(operation.run(ofEtcd), operation.run(ofQuoin));
            }
            Report.row(comparison);
        }
    }

    /** The same on two new, warm servers. */
    void compare(List<Operation> operations, boolean tls) throws IOException, InterruptedException {
        if (wanted(operations).isEmpty()) {
            return;
        }
        try (ServerProcess a = ServerProcess.start(etcd, options.serverCpus, tls);
                ServerProcess b = ServerProcess.start(quoin, options.serverCpus, tls)) {
            warmUp(a);
            warmUp(b);
            compare(operations, a, b);
        }
    }

    List<Operation> wanted(List<Operation> operations) {
        return operations.stream()
                .filter(operation -> options.wants(operation.name()))
                .toList();
    }

    /** Takes several figures of etcd and of Quoin in turn, and prints a row for each. */
    void inTurn(int times, List<String> names, Measurement measurement) throws IOException, InterruptedException {
        if (names.stream().noneMatch(options::wants)) {
            return;
        }
        double[][] ofEtcd = new double[names.size()][times];
        double[][] ofQuoin = new double[names.size()][times];
        for (int round = 0; round < times; round++) {
            double[] a = measurement.of(etcd);
            double[] b = measurement.of(quoin);
            for (int i = 0; i < names.size(); i++) {
                ofEtcd[i][round] = a[i];
                ofQuoin[i][round] = b[i];
            }
        }
        for (int i = 0; i < names.size(); i++) {
            Report.total(names.get(i), ofEtcd[i], ofQuoin[i]);
        }
    }

    /** Takes one figure for each name. */
    @FunctionalInterface
    interface Measurement {
        double[] of(Subject subject) throws IOException, InterruptedException;
    }

    /** Whichever of the two belongs to the subject. */
    <T> T choose(Subject subject, T ofEtcd, T ofQuoin) {
        return subject.equals(etcd) ? ofEtcd : ofQuoin;
    }
}
