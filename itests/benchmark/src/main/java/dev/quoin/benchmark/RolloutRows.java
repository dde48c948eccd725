package dev.quoin.benchmark;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;

/** A rollout of the bundle {@code server} to three members under writes, beside a rolling restart of etcd with its leader last. */
final class RolloutRows {
    private static final String CHANGE = "a rollout of server (etcd: a rolling restart)";

    private final Pair pair;
    private final Path directory = Files.createTempDirectory("benchmark-");
    private final String signingKey = "--signing-key=" + directory.resolve("deploy.key");
    private int rollouts;

    RolloutRows(Pair pair) throws IOException {
        this.pair = pair;
    }

    void run() throws IOException, InterruptedException {
        Options options = pair.options();
        Program.output(Distribution.program("quoin"), "deploy", "keygen", signingKey);
        Subject following = pair.quoin().with("--deploy-public-keys=" + directory.resolve("deploy.pub"));
        try (ClusterProcesses etcd = ClusterProcesses.start(pair.etcd(), options.serverCpus, false);
                ClusterProcesses quoin = ClusterProcesses.start(following, options.serverCpus, false)) {
            SwapRows.fill(etcd, options);
            SwapRows.fill(quoin, options);
            pair.inTurn(options.rounds, SwapRows.names(CHANGE), subject -> {
                if (subject.equals(pair.etcd())) {
                    return SwapRows.measure(etcd, leader -> restartAll(etcd, leader));
                }
                String file = nextDeployment().toString();
                return SwapRows.measure(
                        quoin,
                        leader -> leader.server()
                                .quoin(
                                        "deploy",
                                        "apply",
                                        file,
                                        signingKey,
                                        "--endpoints=" + leader.server().endpoint()));
            });
        } finally {
            Program.output("rm", "-rf", directory);
        }
    }

    private static void restartAll(ClusterProcesses cluster, ServerProcess leader) throws IOException {
        for (ServerProcess member : cluster.members().stream()
                .sorted(Comparator.comparing(leader::equals))
                .toList()) {
            SwapRows.restart(member);
            member.server().awaitHealthy();
        }
    }

    /** Writes a deployment of the distribution's own jar, with one more entry so that its hash is new. */
    private Path nextDeployment() throws IOException {
        Path jar = Files.copy(
                SwapRows.jarOf("server"), directory.resolve("server.jar"), StandardCopyOption.REPLACE_EXISTING);
        try (FileSystem entries = FileSystems.newFileSystem(jar)) {
            Files.writeString(entries.getPath("rollout"), Integer.toString(++rollouts));
        }
        return Files.writeString(directory.resolve("cluster.yaml"), "bundles: [server.jar]\ntrial: 0s\n");
    }
}
