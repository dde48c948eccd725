package dev.quoin.benchmark;

import dev.quoin.benchmark.WideRows.Case;
import dev.quoin.benchmark.WideTable.Row;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The rows of {@code --wide} for the command-line tools and for a restart. Each product's tools call its own member, and the CPU
 * time is that of both together. etcd has no {@code etcdhelper}, so its {@code etcdctl} reads the same keys instead.
 */
final class ToolRows {
    private static final String STORE = "MB in the store";
    private static final List<Integer> STORE_MEGABYTES = List.of(10, 100, 1_000);
    private static final Row RESTART = new Row("restart", 10_000, "leases");

    private final Options options;

    private ToolRows(Options options) {
        this.options = options;
    }

    static void run(WideRows rows, Pair pair) throws IOException, InterruptedException {
        ToolRows tools = new ToolRows(pair.options());
        tools.onGrowingStore(rows, pair);
        if (pair.options().wants(RESTART.name())) {
            tools.restarts(rows, pair);
        }
    }

    private List<Case> cases() {
        String tenth = "get --prefix " + ConfigMaps.namespace(0);
        String all = "get --prefix " + ConfigMaps.PREFIX;
        return List.of(
                new Case(
                        "etcdctl: get of one key",
                        10,
                        STORE,
                        (server, _) -> timed(server, 5, "etcdctl", "get " + ConfigMaps.key(0))),
                new Case("etcdctl: put", 10, STORE, (server, _) -> timed(server, 5, "etcdctl", "put greeting hello")),
                new Case("etcdhelper: ls", 10, STORE, (server, _) -> helper(server, "ls", all + " --keys-only")),
                new Case("etcdhelper: dump", 10, STORE, (server, _) -> helper(server, "dump", all + " -w json")),
                etcdctl("get of a tenth of the keys", tenth),
                etcdctl("get of a tenth as JSON", tenth + " -w json"),
                etcdctl("endpoint hashkv", "endpoint hashkv"),
                new Case("etcdctl: snapshot save", 100, STORE, (server, _) -> save(server)),
                new Case(
                        "etcdutl: snapshot status",
                        100,
                        STORE,
                        (server, _) -> timed(server, 1, "etcdutl", "snapshot status " + saved(server))),
                new Case("etcdutl: snapshot restore", 100, STORE, (server, _) -> restore(server)),
                new Case(
                        "etcdctl: compaction of a tenth",
                        100,
                        STORE,
                        (server, size) -> timed(
                                server,
                                1,
                                "etcdctl",
                                "compaction --physical " + ConfigMaps.write(server, 0, objects(size / 10)))),
                etcdctl("defrag", "defrag"));
    }

    private Case etcdctl(String name, String arguments) {
        return new Case("etcdctl: " + name, 100, STORE, (server, _) -> timed(server, 1, "etcdctl", arguments));
    }

    private long objects(int megabytes) {
        return options.scaled((long) megabytes * ConfigMaps.PER_MEGABYTE);
    }

    private void onGrowingStore(WideRows rows, Pair pair) throws IOException, InterruptedException {
        List<Case> cases = rows.wanted(cases());
        if (cases.isEmpty()) {
            return;
        }
        try (ServerProcess etcd = ServerProcess.start(pair.etcd(), Options.BOTH_CPUS, false);
                ServerProcess quoin = ServerProcess.start(pair.quoin(), Options.BOTH_CPUS, false)) {
            long written = 0;
            for (int size : STORE_MEGABYTES) {
                if (cases.stream().allMatch(each -> each.row().large() < size)) {
                    break;
                }
                for (ServerProcess server : List.of(etcd, quoin)) {
                    ConfigMaps.write(server, written, objects(size));
                    Files.deleteIfExists(snapshot(server));
                }
                written = objects(size);
                for (Case each : cases) {
                    if (size == each.row().small() && options.warmUps(1) > 0) {
                        each.job().run(quoin, size);
                    }
                    if (size == each.row().small() || size == each.row().large()) {
                        rows.measure(
                                each.row(),
                                size,
                                () -> each.job().run(etcd, size),
                                () -> each.job().run(quoin, size));
                    }
                }
            }
        }
    }

    private void restarts(WideRows rows, Pair pair) throws IOException, InterruptedException {
        try (ServerProcess etcd = ServerProcess.start(pair.etcd(), Options.BOTH_CPUS, false);
                ServerProcess quoin = ServerProcess.start(pair.quoin(), Options.BOTH_CPUS, false)) {
            int granted = 0;
            for (int leases : List.of(RESTART.small(), RESTART.large())) {
                for (ServerProcess server : List.of(etcd, quoin)) {
                    try (Connections to = new Connections(server, 1)) {
                        new Load(to.channels(), options.width(300), GrpcCases.grants())
                                .run(options.scaled(leases - granted));
                    }
                }
                granted = leases;
                rows.measure(RESTART, leases, () -> restart(etcd), () -> restart(quoin));
            }
        }
    }

    /** The time runs from the start of the process to the first put. */
    private static Figures restart(ServerProcess server) throws IOException {
        server.server().stop();
        server.launch();
        server.awaitReady();
        StartRows.put(server, "started");
        return Figures.of(1, server.secondsSinceLaunch(), server.cpuSeconds());
    }

    private static Figures helper(ServerProcess server, String action, String instead)
            throws IOException, InterruptedException {
        return server.subject().kind() == Server.Kind.QUOIN
                ? timed(server, 1, "etcdhelper", "-endpoint " + server.server().endpoint() + " " + action)
                : timed(server, 1, "etcdctl", instead);
    }

    private static Path snapshot(ServerProcess server) {
        return server.temporaryDirectory().resolve("snapshot.db");
    }

    private static Figures save(ServerProcess server) throws IOException, InterruptedException {
        Files.deleteIfExists(snapshot(server));
        return timed(server, 1, "etcdctl", "snapshot save " + snapshot(server));
    }

    private static Path saved(ServerProcess server) throws IOException, InterruptedException {
        if (!Files.exists(snapshot(server))) {
            save(server);
        }
        return snapshot(server);
    }

    private static Figures restore(ServerProcess server) throws IOException, InterruptedException {
        Path directory = server.temporaryDirectory().resolve("restored");
        try {
            return timed(server, 1, "etcdutl", "snapshot restore " + saved(server) + " --data-dir=" + directory);
        } finally {
            Program.output("rm", "-rf", directory);
        }
    }

    /** Runs a tool several times, and discards what it prints. */
    private static Figures timed(ServerProcess server, int times, String tool, String arguments)
            throws IOException, InterruptedException {
        Path program = server.subject().program(tool);
        ProcessBuilder command = new ProcessBuilder(program.toString()).redirectOutput(ProcessBuilder.Redirect.DISCARD);
        command.command().addAll(List.of(arguments.split(" ", -1)));
        command.environment().put("ETCDCTL_ENDPOINTS", server.server().endpoint());
        command.environment().put("ETCDCTL_COMMAND_TIMEOUT", ServerProcess.STEP_LIMIT.toSeconds() + "s");
        double cpuBefore = server.settledCpuSeconds() + ProcessCpu.ofDriver().childSeconds();
        long begun = System.nanoTime();
        for (int i = 0; i < times; i++) {
            Process process = command.start();
            String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.waitFor() != 0) {
                throw new IOException(program + " " + arguments + " failed: " + errors);
            }
        }
        double seconds = (System.nanoTime() - begun) / 1e9;
        return Figures.of(
                times,
                seconds,
                server.settledCpuSeconds() + ProcessCpu.ofDriver().childSeconds() - cpuBefore);
    }
}
