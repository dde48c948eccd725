package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.env.fixture.EtcdProcess;
import dev.quoin.env.fixture.Ports;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code bin/etcd} with features that do not make up the member that its flags ask for. */
final class MissingFeatureTest {
    @TempDir
    Path directory;

    private EtcdProcess launch(String features, String... flags) throws IOException {
        return EtcdProcess.launch(
                LiveMember.HOME.resolve("bin/etcd"),
                directory.resolve("data"),
                Ports.free(),
                Map.of("QUOIN_FEATURES", features, "QUOIN_HEAP", "300m", "QUOIN_SHARE_CLASSES", "use"),
                List.of(flags));
    }

    @ParameterizedTest
    @CsvSource({
        "proxy, is not among the chosen features, etcd grpc-proxy start",
        "storage-memory, is not among the chosen features, add api-v3",
        "api-v3, no storage engine is installed, add storage-xodus"
    })
    void exitsAndSaysWhatToAdd(String features, String missing, String remedy) throws IOException {
        try (EtcdProcess etcd = launch(features)) {
            Patience.await("the exit").until(() -> !etcd.process().isAlive());
            assertThat(etcd.process().exitValue()).isEqualTo(1);
            assertThat(etcd.log()).contains(missing, remedy);
        }
    }

    @Test
    void warnsOfAFlagWhoseFeatureIsMissingAndLogsNoError() throws IOException {
        try (EtcdProcess etcd = launch("api-v3,storage-memory", "--enable-v2")) {
            etcd.awaitAnswer("/health", "\"health\":\"true\"");
            assertThat(etcd.stop()).isZero();
            assertThat(etcd.log())
                    .contains("--enable-v2 has no effect", "add the feature api-v2")
                    .doesNotContain("--enable-grpc-gateway", "\"level\":\"error\"");
        }
    }
}
