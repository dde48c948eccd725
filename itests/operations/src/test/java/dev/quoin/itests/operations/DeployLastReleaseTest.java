package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.LastRelease;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster in the middle of an upgrade from the last release, with that release's command and with this one's. */
@Tag("long")
final class DeployLastReleaseTest {
    private final Path earlier = LastRelease.home();

    @Test
    void deploysFailsAndRollsBack(@TempDir Path directory) throws IOException {
        Deployer deployer = new Deployer(directory.resolve("operator"));
        BadBundle bundle = new BadBundle(directory, deployer);
        try (Cluster cluster = Cluster.of(
                        directory,
                        List.of(Server.Kind.QUOIN, Server.Kind.QUOIN),
                        member -> deployer.trustedBy(member).program(earlier.resolve("bin/etcd")))
                .start()) {
            cluster.members().forEach(Server::awaitReady);
            Server upgraded = cluster.member(0);
            String throughNew = "--endpoints=" + upgraded.endpoint();
            String throughOld = "--endpoints=" + cluster.member(1).endpoint();
            Program.output(
                    earlier.resolve("bin/quoin"),
                    "deploy",
                    "apply",
                    bundle.file(1, "", "trial: 0s"),
                    deployer.signingKey(),
                    throughOld);
            upgraded.program(Distribution.program("etcd")).restart();
            requireOnAll(cluster, 1);

            String samples = "trial: 1s, samples: {put: forbidden/a, expect: refuse}";
            assertThat(deployer.fails("apply", bundle.file(2, "lenient", samples), throughNew))
                    .contains("failed on m", "It was rolled back.");
            requireOnAll(cluster, 1);
            deployer.succeeds("apply", bundle.file(3, "", samples), throughOld);
            requireOnAll(cluster, 3);
            Program.output(earlier.resolve("bin/quoin"), "deploy", "rollback", deployer.signingKey(), throughNew);
            requireOnAll(cluster, 1);

            upgraded.program(earlier.resolve("bin/etcd")).restart();
            deployer.succeeds("rollback", throughNew);
            requireOnAll(cluster, 3);
        }
    }

    private static void requireOnAll(Cluster cluster, int version) throws IOException {
        for (Server member : cluster.members()) {
            assertThat(member.quoin("bundles")).containsPattern("com.example.bad +" + version + ".0.0");
            try (Client client = new Client(member)) {
                assertThatThrownBy(() -> client.put("forbidden/a", "v")).hasMessageContaining(GuardBundle.REFUSAL);
            }
        }
    }
}
