package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code bin/etcd} with features that do not make up the member that its flags ask for. */
final class MissingFeatureTest {
    @TempDir
    Path directory;

    private Server member(String features) {
        return Server.of(Server.Kind.QUOIN, directory.resolve("data")).variable("QUOIN_FEATURES", features);
    }

    /** The launcher's {@code MemberBundlesTest} has the other refusals. */
    @Test
    void exitsAndSaysWhatToAdd() throws IOException {
        try (Server etcd = member("proxy").launch()) {
            assertThat(etcd.awaitExit()).isEqualTo(1);
            assertThat(etcd.log()).contains("is not among the chosen features", "etcd grpc-proxy start");
        }
    }

    @Test
    void loadsNoClassOfAMissingFeatureWarnsOfItsFlagAndLogsNoError() throws IOException {
        Path classes = directory.resolve("classes.txt");
        try (Server etcd = member("api-v3,storage-memory")
                // An ahead-of-time cache loads all of its classes when the JVM starts.
                .variable("QUOIN_SHARE_CLASSES", "off")
                .variable("QUOIN_JAVA_OPTS", "-Xlog:class+load:file=" + classes)
                .launch("--enable-v2")) {
            etcd.awaitHealthy();
            etcd.print("put", "key", "value");
            assertThat(etcd.print("get", "key")).isEqualTo("key\nvalue\n");
            assertThat(etcd.stop()).isZero();
            assertThat(etcd.log())
                    .contains("--enable-v2 has no effect", "add the feature api-v2")
                    .doesNotContain("--enable-grpc-gateway", "\"level\":\"error\"");
        }
        assertThat(Files.readAllLines(classes))
                .filteredOn(line -> line.contains("dev.quoin.backend.memory.") || line.contains("jetbrains"))
                .isNotEmpty()
                .noneMatch(line -> line.contains("jetbrains"));
    }
}
