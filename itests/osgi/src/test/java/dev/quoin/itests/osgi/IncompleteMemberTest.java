package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.TestJar;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;

/** A member that lacks a bundle, a configuration or a port says which, and does not count as serving. */
final class IncompleteMemberTest {
    private static final Path LOG = Path.of(System.getProperty("dev.quoin.log.outputs"));
    private static final String SERVING = "ready=true";

    @TempDir
    Path data;

    private final int port = Ports.free();

    @Test
    void namesWhatIsMissingAndServesOnceItIsThere(@TempDir Path plugins) throws Exception {
        try (QuoinFramework framework = QuoinFramework.installed(data, port, "api-v3", "storage-memory")) {
            for (Bundle bundle : framework.bundles()) {
                if (!bundle.equals(framework.bundle("settings"))) {
                    bundle.start(Bundle.START_TRANSIENT);
                }
            }
            awaitNamed(framework, "dev.quoin.settings is not running");
            framework.start("settings");
            awaitState(framework, SERVING);

            delete(framework, MemberSettings.ENDPOINT);
            awaitNamed(framework, "the configuration dev.quoin.endpoint is missing");
            framework.configureEndpoint(Map.of());
            awaitState(framework, SERVING);

            delete(framework, MemberSettings.MEMBER);
            awaitNamed(framework, "the configuration dev.quoin.member is missing");
            framework.configureMember(Map.of());
            awaitState(framework, SERVING);

            framework.bundle("v3").uninstall();
            awaitNamed(framework, "no API is installed");
            Path api = TestJar.bundle("example.api")
                    .headerLines("Import-Package: dev.quoin.api.server")
                    .write(plugins.resolve("api.jar"));
            framework.context().installBundle(api.toUri().toString()).start();
            awaitState(framework, SERVING);
            framework.bundle("endpoint").uninstall();
            awaitNamed(framework, "dev.quoin.endpoint is not installed");
            assertThat(Path.of("default.etcd")).doesNotExist();
        }
    }

    /** Apache Sling's feature launcher does this, because it stops at start level 30. */
    @Test
    @Tag("long")
    void namesAnEndpointThatTheLauncherHasNotStarted() throws Exception {
        try (QuoinFramework framework = QuoinFramework.installed(data, port, "api-v3", "storage-memory")) {
            for (Bundle bundle : framework.bundles()) {
                if (!bundle.getSymbolicName().matches("dev\\.quoin\\.(endpoint|operations)")) {
                    bundle.start(Bundle.START_TRANSIENT);
                }
            }
            Await.until("the log line", () -> Files.readString(LOG).contains("dev.quoin.endpoint is not started"));
        }
    }

    @Test
    @Tag("long")
    void namesABusyPortAndTakesItOnceItIsFree() throws Exception {
        int other = Ports.free();
        try (QuoinFramework framework = QuoinFramework.started(data, port, "api-v3", "storage-memory");
                Client client = new Client(other)) {
            awaitState(framework, SERVING);
            try (ServerSocket busy = new ServerSocket(other, 1, InetAddress.getLoopbackAddress())) {
                framework.configureEndpoint(Map.of("listen-client-urls", "http://127.0.0.1:" + busy.getLocalPort()));
                awaitState(framework, "ready=false", "no port is open", ":" + other);
            }
            client.putWhenServed("key", "1");
            awaitState(framework, SERVING);
            SettingsTest.awaitReady(other, "ok");
        }
    }

    private static void awaitNamed(QuoinFramework framework, String text) {
        awaitState(framework, "ready=false", text);
        Await.until("the log line: " + text, () -> Files.readString(LOG).contains(text));
    }

    private static void awaitState(QuoinFramework framework, String... texts) {
        Await.that("the state")
                .atMost(Client.PATIENCE)
                .untilAsserted(() -> assertThat(call(
                                        service(framework, "dev.quoin.api.operations.Operations"),
                                        framework.bundle("api").loadClass("dev.quoin.api.operations.Operations"),
                                        "member")
                                .toString())
                        .contains(texts));
    }

    private static void delete(QuoinFramework framework, String pid) throws Exception {
        Bundle settings = framework.bundle("settings");
        String admin = "org.osgi.service.cm.ConfigurationAdmin";
        Object configuration = settings.loadClass(admin)
                .getMethod("getConfiguration", String.class, String.class)
                .invoke(service(framework, admin), pid, "?");
        call(configuration, settings.loadClass("org.osgi.service.cm.Configuration"), "delete");
    }

    /** By names: the API's classes live inside the framework. */
    private static Object service(QuoinFramework framework, String type) throws Exception {
        BundleContext context = framework.context();
        return context.getService(context.getAllServiceReferences(type, null)[0]);
    }

    private static Object call(Object target, Class<?> type, String method) throws Exception {
        return type.getMethod(method).invoke(target);
    }
}
