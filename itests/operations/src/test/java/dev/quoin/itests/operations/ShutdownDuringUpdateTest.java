package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A framework that shuts down starts no bundle and reports no error, so a jar that it has not tried must not be kept. */
final class ShutdownDuringUpdateTest {
    @TempDir
    private Path directory;

    private Server member;

    private void start(boolean embedded) throws IOException {
        member = Members.alone(directory.resolve("data"), "--bcrypt-cost=4");
        (embedded ? member.embedded() : member).startReady();
        member.tryPrint("put", "k", "kept");
        member.quoin("bundle", "install", pack("com.example.pause", "PauseUntilShutdown"));
    }

    @AfterEach
    void stop() {
        member.close();
    }

    /** The launcher updates {@code bcrypt}, and {@code operations} the others. */
    @ParameterizedTest
    @CsvSource({"auth, auth, false", "auth, auth, true", "at.favre.lib.bcrypt, bcrypt, true"})
    void anUpdateIsDiscarded(String bundle, String artifact, boolean authentication) throws IOException {
        start(true);
        if (authentication) {
            member.tryPrint("user", "add", "root:r");
            member.tryPrint("user", "grant-role", "root", "root");
            assertThat(member.tryPrint("auth", "enable")).contains("Authentication Enabled");
        }
        Path jar = Repacked.unresolvable(artifact, "9.0.0", directory);

        terminateDuring("bundle", "update", bundle, jar.toString());

        assertThat(member.quoin("bundles", "--all")).doesNotContain("9.0.0");
        assertThat(member.tryPrint("--user=root:r", "get", "k")).contains("kept");
    }

    /** A process, so that the shutdown comes from SIGTERM. */
    @Test
    void anInstallationIsDiscarded() throws IOException {
        start(false);
        terminateDuring("bundle", "install", pack("com.example.untried", "NotThere"));

        assertThat(member.quoin("bundles", "--all")).doesNotContain("com.example.untried");
    }

    /** Stops the member in the middle of a command, and starts it again. */
    private void terminateDuring(String... command) throws IOException {
        CompletableFuture<Output> result = CompletableFuture.supplyAsync(() -> member.tryQuoin(command));
        Await.that("the operation is paused")
                .until(() -> Files.exists(member.data().resolve("paused")));
        int logged = member.log().length();

        assertThat(member.stop()).as(member.log()).isZero();

        assertThat(member.log().substring(logged))
                .doesNotContain("failed to start the member", "ready to serve", "the member failed");
        member.embedded().restart();
        assertThat(result.join().status()).as(result.join().text()).isEqualTo(1);
    }

    private String pack(String name, String activator) throws IOException {
        Map<String, String> headers =
                Map.of("Import-Package", "org.osgi.framework", "Bundle-Activator", name + "." + activator);
        return ThirdParty.pack(directory, name, "1.0.0", headers, Map.of()).toString();
    }
}
