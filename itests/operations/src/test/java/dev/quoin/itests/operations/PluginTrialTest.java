package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Client;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Server;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The trials of one embedded member. {@code DeployBadPluginsTest} has the plugins that hang or end the process. */
final class PluginTrialTest {
    @Test
    void aFilterThatFailsIsTakenBack(@TempDir Path directory) throws IOException {
        Deployer deployer = new Deployer(directory);
        BadBundle bundle = new BadBundle(directory, deployer);
        try (Server member = deployer.trustedBy(Members.alone(directory.resolve("data")))
                .embedded()
                .startReady()) {
            deployer.use("--endpoints=" + member.endpoint());
            String samples = "trial: 0s, samples: [{put: sample, expect: pass}, {put: forbidden/a, expect: refuse}]";
            assertThat(deployer.succeeds("apply", bundle.file(1, "", samples)))
                    .contains("neither imports nor contains the package com.example.codec");
            assertThat(deployer.fails("apply", bundle.file(2, "filter request lacks", samples)))
                    .contains("the sample \"put sample\" failed", "NoClassDefFoundError", "It was rolled back.");

            Path secret = Files.writeString(directory.resolve("secret"), "db://app:ripe^plum@db");
            String file = bundle.file(2, "", samples);
            String quoting = deployer.text(
                    Files.readString(Path.of(file)).replace("prefix2:", "url: {file: '" + secret + "'}, prefix2:"));
            assertThat(deployer.fails("apply", quoting))
                    .contains("URISyntaxException", "***")
                    .doesNotContain("plum");
            assertThat(member.log()).contains("URISyntaxException").doesNotContain("plum");

            String broken = bundle.file(2, "filter request throws", "trial: 1m");
            assertThat(underLoad(member, () -> deployer.fails("apply", broken)))
                    .contains("failed on a request", "It was rolled back.");
            String jar = bundle.jar(1, "filter request throws").toString();
            assertThat(underLoad(
                            member,
                            () -> member.tryQuoin("bundle", "update", BadBundle.NAME, jar)
                                    .text()))
                    .contains("nor contains the package com.example.codec", "failed on a request", "rolled back");

            assertThat(member.post("/v3/kv/range", "{\"key\":\"YQ==\",\"range_end\":\"eg==\"}"))
                    .doesNotContain("kvs");
            Cluster.put(member, "allowed", "v");
        }
    }

    private static String underLoad(Server member, Supplier<String> command) {
        try (Client client = new Client(member)) {
            client.revision();
            CompletableFuture<String> output = CompletableFuture.supplyAsync(command);
            Await.until("the end of the command", () -> {
                assertThatThrownBy(() -> client.put("forbidden/a", "v")).isInstanceOf(StatusRuntimeException.class);
                return output.isDone();
            });
            return output.join();
        }
    }
}
