package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Output;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A framework that shuts down starts no bundle and reports no error, so a jar that it has not tried must not be kept. */
final class ShutdownDuringUpdateTest {
    @TempDir
    private Path directory;

    private LiveMember member;

    @BeforeEach
    void start() throws IOException {
        member = LiveMember.start(directory.resolve("data"), "--bcrypt-cost=4");
        member.etcdctl("put", "k", "kept");
        member.done("bundle", "install", pack("com.example.pause", "PauseUntilShutdown"));
    }

    @AfterEach
    void stop() {
        member.close();
    }

    /** The launcher updates {@code bcrypt}, and {@code operations} the others. */
    @ParameterizedTest
    @CsvSource({"auth, auth, false", "auth, auth, true", "at.favre.lib.bcrypt, bcrypt, true"})
    void anUpdateIsDiscarded(String bundle, String artifact, boolean authentication) throws IOException {
        if (authentication) {
            member.etcdctl("user", "add", "root:r");
            member.etcdctl("user", "grant-role", "root", "root");
            assertThat(member.etcdctl("auth", "enable")).contains("Authentication Enabled");
        }
        Path jar = Repacked.unresolvable(artifact, "9.0.0", directory);

        terminateDuring("bundle", "update", bundle, jar.toString());

        assertThat(member.done("bundles", "--all")).doesNotContain("9.0.0");
        assertThat(member.etcdctl("--user=root:r", "get", "k")).contains("kept");
    }

    @Test
    void anInstallationIsDiscarded() throws IOException {
        terminateDuring("bundle", "install", pack("com.example.untried", "NotThere"));

        assertThat(member.done("bundles", "--all")).doesNotContain("com.example.untried");
    }

    /** Sends SIGTERM in the middle of a command, and starts the member again. */
    private void terminateDuring(String... command) throws IOException {
        CompletableFuture<Output> result = CompletableFuture.supplyAsync(() -> member.quoin(command));
        Await.that("the operation is paused").until(() -> member.log().contains("the operation is paused"));

        assertThat(member.stop()).as(member.log()).isZero();

        String log = member.log();
        assertThat(log.substring(log.indexOf("received signal")))
                .doesNotContain("failed to start the member", "ready to serve", "the member failed");
        member.restart();
        assertThat(result.join().status()).as(result.join().text()).isEqualTo(1);
    }

    private String pack(String name, String activator) throws IOException {
        Map<String, String> headers =
                Map.of("Import-Package", "org.osgi.framework", "Bundle-Activator", name + "." + activator);
        return ThirdParty.pack(directory, name, "1.0.0", headers, Map.of()).toString();
    }
}
