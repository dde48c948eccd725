package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quoin.itests.support.Http;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Tools;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The request filter of {@code limits} under Karaf's own commands. */
@Tag("felix")
@Tag("long")
final class KarafFilterTest {
    private static final String LIMITS = " dev.quoin.limits";

    @Test
    void requestsWaitThroughAnUpdateARefreshAndARestartAndAStopButNotAfterAnUninstall(@TempDir Path directory)
            throws Exception {
        int port = Ports.free();
        try (KarafContainer karaf = KarafContainer.unpacked(directory);
                Client client = new Client(port)) {
            karaf.configure(
                    MemberSettings.ENDPOINT,
                    Map.of(
                            "listen-client-urls", "http://127.0.0.1:" + port,
                            "listen-peer-urls", "http://127.0.0.1:" + Ports.free()));
            karaf.deploy(Path.of(System.getProperty("quoin.kar")));
            client.putWhenServed("full/only", "v");
            karaf.installApplication();
            assertThat(Tools.quoin("limit", "set", "--prefix=full/", "--keys=1", "--endpoints=127.0.0.1:" + port)
                            .status())
                    .isZero();
            awaitLimit(client);

            for (String command : new String[] {"bundle:update", "bundle:refresh", "bundle:restart"}) {
                FutureTask<String> running = new FutureTask<>(() -> karaf.shell(command + LIMITS));
                new Thread(running).start();
                do {
                    assertThat(client.tryPut("full/more", "v").getCode())
                            .as(command)
                            .isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
                } while (!running.isDone());
                running.get();
            }

            for (String stop : new String[] {"bundle:stop" + LIMITS, "quoin:bundle stop limits"}) {
                karaf.shell(stop);
                await().atMost(Client.PATIENCE)
                        .until(() -> Http.send("GET", "http://127.0.0.1:" + port + "/readyz", "")
                                .body()
                                .contains("its bundle is stopped or unresolved"));
                FutureTask<Status> held = new FutureTask<>(() -> client.tryPut("full/more", "v"));
                new Thread(held).start();
                karaf.shell("bundle:start" + LIMITS);
                assertThat(held.get().getCode()).as(stop).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
            }
            karaf.shell("bundle:uninstall" + LIMITS);
            client.put("full/after-the-uninstall", "v");
        }
    }

    private static void awaitLimit(Client client) {
        await().atMost(Client.PATIENCE)
                .until(() ->
                        client.tryPut("full/" + System.nanoTime(), "v").getCode() == Status.Code.RESOURCE_EXHAUSTED);
    }
}
