package dev.quoin.benchmark;

import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The headline rows, sent to the same two servers by etcd's {@code tools/benchmark} and by this driver, with what each driver costs. */
final class LoadToolRows {
    private static final long REQUESTS = 100_000;

    private final Pair pair;
    private final Path tool;
    private final long count;

    LoadToolRows(Pair pair, Path tool) {
        this.pair = pair;
        this.tool = tool;
        this.count = pair.options().scaled(REQUESTS);
    }

    void run() throws IOException, InterruptedException {
        Requests requests = new Requests(Requests.KEYS);
        String put = "put --key-size=8 --val-size=256 --key-space-size=" + Requests.KEYS;
        List<Metered> rows = List.of(
                new Metered(new ByTool("etcd's tool: put 100/1000", put)),
                new Metered(pair.unary("this driver: put", 100, 1000, REQUESTS, requests.puts())),
                // The tool reads one key again and again, so this driver does the same.
                new Metered(new ByTool("etcd's tool: linearizable range 100/1000", "range key")),
                new Metered(pair.unary(
                        "this driver: linearizable range", 100, 1000, REQUESTS, new Requests(1).existing())));
        try (ServerProcess a = ServerProcess.start(pair.etcd(), pair.options().serverCpus, false);
                ServerProcess b = ServerProcess.start(pair.quoin(), pair.options().serverCpus, false)) {
            for (ServerProcess server : List.of(a, b)) {
                pair.warmUp(server);
                StartRows.put(server, "key");
            }
            pair.compare(List.copyOf(rows), a, b);
        }
        for (Metered row : rows) {
            if (!row.ofEtcd.isEmpty()) {
                Report.total("the driver's CPU µs, " + row.name(), lastRounds(row.ofEtcd), lastRounds(row.ofQuoin));
            }
        }
    }

    private double[] lastRounds(List<Double> all) {
        return all.stream()
                .skip((long) all.size() - pair.options().rounds)
                .mapToDouble(Double::doubleValue)
                .toArray();
    }

    /** Notes the CPU time that this process and its children spend on a request. */
    private final class Metered implements Operation {
        private final Operation operation;
        private final List<Double> ofEtcd = new ArrayList<>();
        private final List<Double> ofQuoin = new ArrayList<>();

        Metered(Operation operation) {
            this.operation = operation;
        }

        @Override
        public String name() {
            return operation.name();
        }

        @Override
        public Figures run(ServerProcess server) throws IOException, InterruptedException {
            double before = ServerProcess.cpuSeconds(ProcessHandle.current());
            Figures figures = operation.run(server);
            double seconds = ServerProcess.cpuSeconds(ProcessHandle.current()) - before;
            pair.choose(server.subject(), ofEtcd, ofQuoin).add(seconds / count * 1e6);
            return figures;
        }
    }

    private final class ByTool implements Operation {
        private final String name;
        private final String arguments;

        ByTool(String name, String arguments) {
            this.name = name;
            this.arguments = arguments;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public Figures run(ServerProcess server) throws IOException {
            List<String> command = new ArrayList<>(List.of(tool.toString(), "--endpoints=127.0.0.1:" + server.port()));
            command.addAll(List.of(arguments.split(" ", -1)));
            command.addAll(List.of("--precise", "--conns=100", "--clients=1000", "--total=" + Math.max(count, 1000)));
            double cpuBefore = server.cpuSeconds();
            String output = Program.output(new ProcessBuilder(command));
            if (output.contains("Error distribution")) {
                throw new IOException("requests failed: " + output);
            }
            return new Figures(
                    figure(output, "Requests/sec:"),
                    (server.settledCpuSeconds() - cpuBefore) / count * 1e6,
                    figure(output, " 50% in") * 1e3,
                    figure(output, " 99% in") * 1e3);
        }
    }

    private static double figure(String output, String label) throws IOException {
        Matcher found = Pattern.compile(label + "\\s+([0-9.e+-]*[0-9])").matcher(output);
        if (!found.find()) {
            throw new IOException("no \"" + label + "\" in " + output);
        }
        return Double.parseDouble(found.group(1));
    }
}
