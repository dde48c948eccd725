package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Server;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A filter is required for as long as it is installed, with no flag that says so. */
final class InstalledFilterTest {
    @Test
    void writesWaitForAFilterThatCannotStartUntilItIsUninstalled(@TempDir Path directory) throws Exception {
        Path data = directory.resolve("data");
        Path added = Files.createDirectories(data.resolve("quoin.bundles"));
        Files.copy(GuardBundle.unresolvable(directory), added.resolve("guard.jar"));
        try (Server member = Members.alone(data).embedded().launch()) {
            member.awaitHealthy();
            assertHeldUntilUninstalled(member, "its bundle is stopped or unresolved");

            member.quoin("bundle", "install", GuardBundle.configured(directory).toString());
            assertHeldUntilUninstalled(member, "its component waits for the configuration");

            member.quoin("bundle", "install", GuardBundle.optional(directory).toString());
            member.quoin("bundle", "stop", "limits");
            member.quoin("bundle", "update", "wal");
            member.awaitReady();
            assertThat(put(member)).as(member::tail).contains("revision");
        }
    }

    private static void assertHeldUntilUninstalled(Server member, String reason) throws Exception {
        FutureTask<String> held = new FutureTask<>(() -> put(member));
        new Thread(held).start();
        member.awaitAnswer("/metrics", "\nquoin_filter_held_requests 1\n");
        member.awaitAnswer("/readyz", reason);
        Await.until("the warning", () -> member.log().contains(reason));
        assertThat(held).isNotDone();

        member.quoin("bundle", "uninstall", GuardBundle.NAME);

        assertThat(held.get()).contains("revision");
        member.awaitReady();
    }

    private static String put(Server member) throws IOException {
        return Http.send("POST", member.endpoint() + "/v3/kv/put", "{\"key\": \"YQ==\"}")
                .body();
    }
}
