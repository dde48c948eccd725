package dev.quoin.benchmark;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** The size, start and memory of distributions that {@code quoin-distribution} packs. They start without a class cache. */
final class DistributionRows {
    private static final double MEBIBYTE = 1 << 20;

    private record Choice(String name, String features, String tools, boolean nativeCryptography) {}

    private static final List<Choice> CHOICES = List.of(
            new Choice("v3 in memory, no tools, no native cryptography", "api-v3,storage-memory", "none", false),
            new Choice("v3 in memory, no tools", "api-v3,storage-memory", "none", true),
            new Choice("v3 with Xodus, no tools", "api-v3,storage-xodus", "none", true),
            new Choice("everything", "quoin", "all", true));

    private final Options options;

    DistributionRows(Pair pair) {
        this.options = pair.options();
    }

    void run() throws IOException {
        for (Choice choice : CHOICES) {
            if (options.wants(choice.name())) {
                Path directory = Files.createTempDirectory("benchmark-");
                try {
                    measure(choice, directory);
                } finally {
                    Program.output("rm", "-rf", directory);
                }
            }
        }
    }

    private void measure(Choice choice, Path directory) throws IOException {
        Path tarball = directory.resolve("custom.tar.gz");
        Path home = directory.resolve("custom");
        Program.output(
                Distribution.program("quoin-distribution"),
                "--features=" + choice.features(),
                "--tools=" + choice.tools(),
                "--native-crypto=" + choice.nativeCryptography(),
                "--output=" + tarball);
        Program.output("tar", "xzf", tarball, "-C", directory);
        long unpackedBytes = Long.parseLong(Program.output("du", "-sb", home).split("\\s", -1)[0]);

        // Otherwise a class cache would be written in the background, and slow down the starts.
        List<String> command = List.of("env", "QUOIN_SHARE_CLASSES=use", home + "/bin/etcd");
        Subject subject = new Subject(Server.Kind.QUOIN, command, List.of(), List.of(), 0);
        double[] seconds = new double[options.rounds];
        double[] mebibytes = new double[options.rounds];
        for (int round = 0; round < options.rounds; round++) {
            try (ServerProcess server = ServerProcess.start(subject, Options.BOTH_CPUS, false)) {
                seconds[round] = server.secondsSinceLaunch();
                mebibytes[round] = server.mebibytes("VmRSS");
            }
        }
        Report.distribution(
                choice.name(),
                choice.features(),
                bundles(home),
                Files.size(tarball) / MEBIBYTE,
                unpackedBytes / MEBIBYTE,
                Comparison.median(seconds),
                Comparison.median(mebibytes));
    }

    private static long bundles(Path home) throws IOException {
        try (Stream<Path> files = Files.walk(home.resolve("system"))) {
            return files.filter(file -> file.toString().endsWith(".jar")).count();
        }
    }
}
