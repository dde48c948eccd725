package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Release;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Tools;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code quoin cluster status} on two members of Quoin, of which one has a filter, and one member of etcd. */
@Tag("long")
final class ClusterComparisonTest {
    private static final String LACKS = "lacks the request filter com.example.guard (guard)";

    @Test
    void everyEndpointShowsTheDifferences(@TempDir Path directory) throws Exception {
        List<Server.Kind> kinds = List.of(Server.Kind.QUOIN, Server.Kind.QUOIN, Server.Kind.ETCD);
        try (Cluster cluster = Cluster.of(
                        directory, kinds, member -> member.alwaysEmbedded().at(Release.INSTALLED))
                .start()) {
            cluster.members().forEach(cluster::awaitClientUrls);
            Server lacking = cluster.member(1);
            String jar = GuardBundle.filter(directory).toString();
            cluster.member(0).quoin("bundle", "install", jar);

            lacking.awaitAnswer("/metrics", "\nquoin_cluster_missing_filters 1\n");
            Await.until("the warning", () -> lacking.log().contains(LACKS));
            assertThat(lacking.quoin("status")).contains(LACKS);
            lacking.awaitReady();
            for (Server member : cluster.members()) {
                Output status = Tools.quoin("cluster", "status", "--check", "--endpoints", member.endpoint());
                assertThat(status.text())
                        .containsPattern("\\* +member +engine +xodus +xodus +bbolt")
                        .containsPattern("\\* +filters +com.example.guard .guard. +active +- +-")
                        .contains(
                                lacking.name() + ": " + LACKS, cluster.member(2).name() + ": " + LACKS);
                assertThat(status.status()).isEqualTo(1);
            }

            lacking.quoin("bundle", "install", jar);
            lacking.awaitAnswer("/metrics", "\nquoin_cluster_missing_filters 0\n");
            lacking.print("user", "add", "root:secret");
            lacking.print("auth", "enable");
            assertThat(Tools.quoin("cluster", "status", "--endpoints", lacking.endpoint())
                            .text())
                    .contains("root role")
                    .doesNotContain("xodus");
            assertThat(Tools.quoin("cluster", "status", "--user=root:secret", "--endpoints", lacking.endpoint())
                            .text())
                    .containsPattern("\n +bundles +com.example.guard +(1.0.0 added \\w+) +\\1 ");
        }
    }
}
