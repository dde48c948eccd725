package dev.quoin.benchmark;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Three members with and without an archiver on their processors, in turn; then the export of what it stored. */
final class ArchiveRows {

    private static final String QUOIN = Distribution.program("quoin").toString();

    private final Pair pair;
    private final Options options;
    private final Requests requests = new Requests(Requests.KEYS);

    ArchiveRows(Pair pair) {
        this.pair = pair;
        this.options = pair.options();
    }

    void run() throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("benchmark-archive-");
        try {
            Path archive = directory;
            try (ClusterProcesses cluster = ClusterProcesses.start(pair.quoin(), options.serverCpus, false)) {
                puts(cluster);
                for (int round = 0; round < options.rounds; round++) {
                    archive = directory.resolve("archive-" + round);
                    double alone = puts(cluster);
                    double archived = putsWithArchiver(cluster, archive);
                    System.out.printf(
                            Locale.ROOT,
                            "puts/s: %,.0f alone, %,.0f archived: %.2f%n",
                            alone,
                            archived,
                            archived / alone);
                }
            }
            System.out.print(Program.output(QUOIN, "archive", "list", "--from=" + archive));
            long began = System.nanoTime();
            System.out.print(Program.output(
                    "env",
                    "QUOIN_JAVA_OPTS=-Xmx256m",
                    QUOIN,
                    "archive",
                    "export",
                    "--from=" + archive,
                    "--latest",
                    directory + "/export.db"));
            System.out.printf(
                    Locale.ROOT, "the export with a heap of 256 MiB took %.1f s%n", (System.nanoTime() - began) / 1e9);
        } finally {
            Program.output("rm", "-rf", directory);
        }
    }

    private double putsWithArchiver(ClusterProcesses cluster, Path archive) throws IOException, InterruptedException {
        String endpoints = cluster.members().stream()
                .map(member -> "127.0.0.1:" + member.port())
                .collect(Collectors.joining(","));
        List<String> command = Subject.taskset(
                options.serverCpus, List.of(QUOIN, "archive", "run", "--to=" + archive, "--endpoints=" + endpoints));
        try (Program archiver = Program.start(new ProcessBuilder(command), Path.of(archive + ".log"))) {
            archiver.awaitLine("stored a base snapshot");
            double perSecond = puts(cluster);
            archiver.stop();
            return perSecond;
        }
    }

    private double puts(ClusterProcesses cluster) throws IOException, InterruptedException {
        long count = options.scaled(200_000);
        try (Connections to = new Connections(cluster.members(), options.width(99))) {
            return count / cluster.run(new Load(to.channels(), options.width(300), requests.puts()), count);
        }
    }
}
