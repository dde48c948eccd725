package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code bin/etcd} with features that do not make up the member that its flags ask for. */
final class MissingFeatureTest {
    @TempDir
    Path directory;

    private Server launch(String features, String... flags) throws IOException {
        return Server.of(Server.Kind.QUOIN, directory.resolve("data"))
                .variable("QUOIN_FEATURES", features)
                .launch(flags);
    }

    @ParameterizedTest
    @CsvSource({
        "proxy, is not among the chosen features, etcd grpc-proxy start",
        "storage-memory, is not among the chosen features, add api-v3",
        "api-v3, no storage engine is installed, add storage-xodus"
    })
    void exitsAndSaysWhatToAdd(String features, String missing, String remedy) throws IOException {
        try (Server etcd = launch(features)) {
            assertThat(etcd.awaitExit()).isEqualTo(1);
            assertThat(etcd.log()).contains(missing, remedy);
        }
    }

    @Test
    void warnsOfAFlagWhoseFeatureIsMissingAndLogsNoError() throws IOException {
        try (Server etcd = launch("api-v3,storage-memory", "--enable-v2")) {
            etcd.awaitHealthy();
            assertThat(etcd.stop()).isZero();
            assertThat(etcd.log())
                    .contains("--enable-v2 has no effect", "add the feature api-v2")
                    .doesNotContain("--enable-grpc-gateway", "\"level\":\"error\"");
        }
    }
}
