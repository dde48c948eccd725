package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.client.Keys;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The README's example: one command adds a filter to a cluster and switches its engine, while it serves. */
@Tag("smoke")
final class DeploymentSmokeTest {
    @Test
    void addsAFilterAndSwitchesTheEngineWithoutLosingAWrite(@TempDir Path directory) throws IOException {
        Deployer deployer = new Deployer(directory);
        Files.move(GuardBundle.filter(directory), directory.resolve("my-filter.jar"));
        String file = deployer.text("{bundles: [my-filter.jar], engine: MVStore, trial: 100ms}");
        try (Cluster cluster = Members.startThree(
                directory, member -> deployer.trustedBy(member).embedded())) {
            deployer.use("--endpoints=" + cluster.member(0).endpoint());
            Cluster.put(cluster.member(0), "forbidden/before", "v");
            assertThat(deployer.succeeds("status")).contains("xodus");

            CompletableFuture<String> apply = CompletableFuture.supplyAsync(() -> deployer.succeeds("apply", file));
            List<String> written = new ArrayList<>();
            Await.that("the end of the command")
                    .pollInterval(Duration.ofMillis(100))
                    .until(() -> {
                        String key = "load/" + written.size();
                        Cluster.put(cluster.member(written.size() % 3), key, "v");
                        written.add(key);
                        return apply.isDone();
                    });

            assertThat(apply.join()).contains("The new code has seen", "runs on 3 of 3 members");
            assertThat(deployer.succeeds("status", "--check"))
                    .contains("mvstore")
                    .doesNotContain("xodus");
            RangeRequest load = Keys.rangeOfPrefix(Keys.of("load/")).build();
            for (Server member : cluster.members()) {
                try (Client client = new Client(member)) {
                    assertThat(Await.answer("the keys", () -> client.keyValues().range(load))
                                    .getKvsList())
                            .map(entry -> entry.getKey().toStringUtf8())
                            .containsExactlyInAnyOrderElementsOf(written);
                    assertThatThrownBy(() -> client.put("forbidden/after", "v"))
                            .hasMessageContaining(GuardBundle.REFUSAL);
                }
            }
        }
    }
}
