package dev.quoin.benchmark;

import static java.util.stream.Collectors.joining;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** Runs the groups of rows that the command line names. */
public final class Main {

    /** The groups whose servers always share both processors with the driver. */
    private static final Set<String> ON_BOTH_CPUS = Set.of(
            "--first-million",
            "--production",
            "--wide",
            "--light",
            "--starts",
            "--distributions",
            "--store",
            "--objects",
            "--paced",
            "--soak",
            "--recipes",
            "--encryption",
            "--catch-up");

    /** The groups that are about a server's life from its start. */
    private static final Set<String> FROM_THE_START =
            Set.of("--first-million", "--starts", "--distributions", "--soak");

    private static final List<String> README_ROWS = List.of(
            FirstMillionRows.FIRST_PUTS,
            FirstMillionRows.ORDINARY_PUTS,
            FirstMillionRows.LAST_PUTS,
            FirstMillionRows.LAST_LATENCY,
            ProductionRows.LONE_PUT,
            StartRows.READY,
            OrdinaryRows.LIGHT_CPU,
            OrdinaryRows.LIGHT_MEMORY);

    private Main() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        Options options = Options.parse(args);
        if (!Files.isExecutable(options.etcd)) {
            System.err.println(
                    "benchmark: no " + options.etcd + ": run itests/compat/peers/build, or give --etcd=FILE");
            System.exit(1);
        }
        if (options.loadTool != null && !Files.isExecutable(Path.of(options.loadTool))) {
            System.err.println("benchmark: LOAD_TOOL is " + options.loadTool + ", which is not a program's path");
            System.exit(1);
        }
        if (options.chart != null
                && !Files.isDirectory(options.chart.toAbsolutePath().resolveSibling(""))) {
            System.err.println("benchmark: the directory of " + options.chart + " does not exist");
            System.exit(1);
        }
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
        long begun = System.nanoTime();
        System.out.println(conditions(Pair.of(options, options.etcd)));
        DriverWarmUp.run(Pair.of(options, options.etcd));
        for (String group : options.groups) {
            for (Age age : FROM_THE_START.contains(group) ? List.of(Age.NEW) : options.ages) {
                options.age = age;
                String cpus = ON_BOTH_CPUS.contains(group) ? Options.BOTH_CPUS : options.serverCpus;
                int rounds = group.matches("--first-million|--production") ? options.productionRounds : options.rounds;
                Report.heading(group + ", " + age + ": servers on processors " + cpus + ", " + rounds
                        + " rounds, scale " + options.scale);
                Report.keepForSummary(FROM_THE_START.contains(group) || age == Age.ORDINARY);
                run(group, Pair.of(options, options.etcd));
            }
        }
        Report.summary("The README's table", README_ROWS);
        System.out.println("\nbenchmark finished in "
                + Duration.ofNanos(System.nanoTime() - begun).toSeconds() + " s");
    }

    private static void run(String group, Pair pair) throws IOException, InterruptedException {
        switch (group) {
            case "--first-million" -> new FirstMillionRows(pair).run();
            case "--production" -> new ProductionRows(pair).run();
            case "--member" -> new MemberRows(pair).run();
            case "--large" -> new LargeRows(pair).largeValues();
            case "--store" -> StoreRows.run(pair);
            case "--objects" -> ObjectRows.run(pair);
            case "--paced" -> new OrdinaryRows(pair).run();
            case "--soak" -> new SoakRows(pair).run();
            case "--light" -> new OrdinaryRows(pair).runLight();
            case "--distributions" -> new DistributionRows(pair).run();
            case "--million" -> new LargeRows(pair).manyKeys();
            case "--growth" -> new GrowthRows(pair).run();
            case "--swaps" -> new SwapRows(pair).run();
            case "--rollout" -> new RolloutRows(pair).run();
            case "--limits" -> new LimitRows(pair).run();
            case "--encryption" -> EncryptionRows.run(pair);
            case "--recipes" -> new RecipeRows(pair).run();
            case "--starts" -> new StartRows(pair).run();
            case "--cluster" -> new ClusterRows(pair).run();
            case "--catch-up" -> new CatchUpRows(pair).run();
            case "--archive" -> new ArchiveRows(pair).run();
            case "--wide" -> WideRows.run(pair);
            default -> throw new IllegalArgumentException(group);
        }
    }

    /** What the manual must say about a run. */
    private static String conditions(Pair pair) throws IOException {
        String quoin = Program.output(Distribution.program("etcd"), "--version")
                .lines()
                .filter(line -> line.contains("Quoin"))
                .map(line -> line.replaceFirst(".*(Quoin \\S+).*", "$1"))
                .collect(joining(" "));
        return "etcd " + pair.version() + "; " + quoin + "; Java " + Runtime.version() + "; "
                + Runtime.getRuntime().availableProcessors() + " processors; the driver of three members is "
                + (pair.options().loadTool == null ? "the benchmark's own" : "etcd's load tool");
    }
}
