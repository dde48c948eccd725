package dev.quoin.benchmark;

import java.io.IOException;
import java.nio.file.Files;
import java.util.Set;

/** Runs the groups of rows that the command line names. */
public final class Main {

    private Main() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        Options options = Options.parse(args);
        if (!Files.isExecutable(options.etcd)) {
            System.err.println(
                    "benchmark: no " + options.etcd + ": run itests/compat/peers/build, or give --etcd=FILE");
            System.exit(1);
        }
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().children().forEach(ProcessHandle::destroyForcibly)));
        Pair pair = Pair.of(options, options.etcd);
        for (String group : options.groups) {
            String cpus =
                    Set.of("--production", "--store", "--objects", "--ordinary", "--recipes", "--starts", "--catch-up")
                                    .contains(group)
                            ? Options.BOTH_CPUS
                            : options.serverCpus;
            Report.heading(group + ": servers on processors " + cpus + ", " + options.rounds + " rounds, scale "
                    + options.scale + ", beside etcd " + pair.version());
            switch (group) {
                case "--production" -> new ProductionRows(pair).run();
                case "--member" -> new MemberRows(pair).run();
                case "--large" -> new LargeRows(pair).largeValues();
                case "--store" -> StoreRows.run(pair);
                case "--objects" -> ObjectRows.run(pair);
                case "--ordinary" -> new OrdinaryRows(pair).run();
                case "--million" -> new LargeRows(pair).manyKeys();
                case "--growth" -> new GrowthRows(pair).run();
                case "--swaps" -> new SwapRows(pair).run();
                case "--rollout" -> new RolloutRows(pair).run();
                case "--limits" -> new LimitRows(pair).run();
                case "--recipes" -> new RecipeRows(pair).run();
                case "--starts" -> new StartRows(pair).run();
                case "--cluster" -> new ClusterRows(pair).run();
                case "--catch-up" -> new CatchUpRows(pair).run();
                case "--archive" -> new ArchiveRows(pair).run();
                case "--proxies" -> new ProxyRows(pair).run();
                default -> throw new IllegalArgumentException(group);
            }
        }
        System.out.println("\nbenchmark finished");
    }
}
