package dev.quoin.benchmark;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * An etcd, and Quoin at the same compatibility level.
 *
 * @param version that of the etcd
 * @param coldBaseline whether the etcd is another Quoin, whose speed depends on its age too
 */
record Pair(Options options, String version, boolean coldBaseline, Subject etcd, Subject quoin) {
    private static final int PUTS_PER_TXN = 100;

    /** etcd is compiled ahead of time, so it gains nothing from more requests before a row. */
    private static final long ETCD_REQUESTS_MAX = 5_000;

    static Pair of(Options options, Path etcd) throws IOException {
        String described = Program.output(etcd, "--version");
        String version = described.split("\\s+", -1)[2];
        String level = "--compatibility-level=" + version.substring(0, version.lastIndexOf('.'));
        boolean isQuoin = described.contains("Quoin");
        long ofEtcd = isQuoin ? options.age.requests : Math.min(options.age.requests, ETCD_REQUESTS_MAX);
        return new Pair(
                options,
                version,
                isQuoin,
                new Subject(Server.Kind.ETCD, List.of(etcd.toString()), List.of(), List.of(), earlier(options, ofEtcd)),
                new Subject(
                        Server.Kind.QUOIN,
                        List.of(Distribution.program("etcd").toString()),
                        options.engine.isEmpty()
                                ? List.of(level)
                                : List.of(level, "--storage-backend=" + options.engine),
                        options.bundles,
                        earlier(options, options.age.requests)));
    }

    private static long earlier(Options options, long requests) {
        return options.unscaled(requests, Math.min(requests, 30));
    }

    /** The pair for the v2 API, which the newest etcd no longer has. */
    Pair withV2() throws IOException {
        Pair old = of(options, options.etcdWithV2);
        return new Pair(
                options, old.version, old.coldBaseline, old.etcd.with("--enable-v2"), old.quoin.with("--enable-v2"));
    }

    /** Starts a member that holds {@link Requests#KEYS} keys. Transactions write them, so that its age changes little. */
    ServerProcess startWithKeys(Subject subject, boolean tls) throws IOException, InterruptedException {
        ServerProcess server = ServerProcess.start(subject, options.serverCpus, tls);
        writeKeys(server);
        return server;
    }

    void writeKeys(ServerProcess server) throws IOException, InterruptedException {
        try (Connections to = new Connections(server, 1)) {
            new Load(to.channels(), 4, new Requests(Requests.KEYS).batches(PUTS_PER_TXN))
                    .run(options.unscaled(Requests.KEYS / PUTS_PER_TXN, 1));
        }
    }

    /** A closed loop of unary calls, named with its connections and clients. */
    Operation unary(String what, int connections, int clients, long requests, Load.RequestSource source) {
        return new UnaryOperation(
                what + " " + connections + "/" + clients,
                options.width(connections),
                options.width(clients),
                options.requests(requests),
                source,
                !options.smoke);
    }

    /** Prints the rows that are asked for, all on these two servers. */
    void compare(List<Operation> operations, ServerProcess ofEtcd, ServerProcess ofQuoin)
            throws IOException, InterruptedException {
        for (Operation operation : wanted(operations)) {
            Report.row(compare(operation.name(), subject -> operation.run(choose(subject, ofEtcd, ofQuoin))));
        }
    }

    /** The same, with servers of the run's age for each row. */
    void compare(List<Operation> operations, boolean tls) throws IOException, InterruptedException {
        try (Both<ServerProcess> servers = both(subject -> startWithKeys(subject, tls))) {
            for (Operation operation : wanted(operations)) {
                Report.row(compare(operation.name(), subject -> servers.use(subject, operation::run)));
            }
        }
    }

    /** Measures one row in interleaved rounds. */
    Comparison compare(String name, Use<Subject, Figures> row) throws IOException, InterruptedException {
        for (int i = 0; i < options.warmUps(2); i++) {
            row.of(quoin);
            if (coldBaseline) {
                row.of(etcd);
            }
        }
        Comparison comparison = new Comparison(name);
        for (int round = 0; round < options.rounds; round++) {
            comparison.add(row.of(etcd), row.of(quoin));
        }
        return comparison;
    }

    @FunctionalInterface
    interface Use<T, R> {
        R of(T used) throws IOException, InterruptedException;
    }

    <T extends Closeable> Both<T> both(Use<Subject, T> start) {
        return new Both<>(
                this,
                new Servers<>(options.age, () -> start.of(etcd)),
                new Servers<>(options.age, () -> start.of(quoin)));
    }

    /** The servers of both subjects. */
    record Both<T extends Closeable>(Pair pair, Servers<T> etcd, Servers<T> quoin) implements Closeable {
        /** Runs one row on a server of the subject. */
        <R> R use(Subject subject, Use<T, R> row) throws IOException, InterruptedException {
            return pair.choose(subject, etcd, quoin).use(row);
        }

        @Override
        public void close() throws IOException {
            try (etcd) {
                quoin.close();
            }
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
