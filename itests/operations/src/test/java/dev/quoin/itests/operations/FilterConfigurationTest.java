package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An installed filter gets its configuration from a file or from the cluster, while all other requests wait for it. */
@Tag("long")
final class FilterConfigurationTest {
    private static final String KEY = "/quoin/config/guard";

    @Test
    void aFileOrAKeyStartsTheFilterWithoutARestart(@TempDir Path directory) throws Exception {
        Path etc = Files.createDirectory(directory.resolve("etc"));
        Files.writeString(etc.resolve("dev.quoin.config.cfg"), "");
        try (Server member = Members.alone(directory.resolve("data"))
                .variable("QUOIN_FEATURES", "quoin,cluster-config")
                .variable("QUOIN_CONFIG_DIR", etc.toString())
                .launch()) {
            member.awaitHealthy();
            assertThat(member.quoin(
                            "bundle",
                            "install",
                            GuardBundle.configured(directory).toString()))
                    .contains("waits for the configuration guard", "guard.cfg");
            assertThat(member.quoin("bundles")).contains("waiting for the configuration guard");
            member.print("put", "_quoin/deploy/a", "repaired");

            for (int round = 0; round < 2; round++) {
                Await.until(
                        "the put of the key",
                        () -> member.etcdctl("put", KEY, "{}").status() == 0);
                awaitFilter(member);
                member.print("del", KEY);
                member.awaitAnswer("/readyz", "waits for the configuration");
            }

            Path file = Files.writeString(etc.resolve("guard.cfg"), "rule = on");
            awaitFilter(member);
            Files.delete(file);
            member.awaitAnswer("/readyz", "waits for the configuration");
        }
    }

    private static void awaitFilter(Server member) throws IOException {
        member.awaitReady();
        assertThat(member.etcdctl("put", "forbidden/a", "1").text()).contains(GuardBundle.REFUSAL);
    }
}
