package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quoin.itests.support.Etcdctl;
import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Shell;
import dev.quoin.itests.support.TestJar;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;

/** A plain Felix with Gogo: its own commands, and those that the feature {@code commands} adds; and with Health Checks. */
final class GogoTest {
    private static final Path JARS = Path.of(System.getProperty("quoin.containers"));
    private static final String PROCESSOR = "org.apache.felix.service.command.CommandProcessor";
    private static final String FELIX = "org.apache.felix.";
    /** Features that come with those that one chooses. */
    private static final Set<String> WITHOUT_CHOICE = Set.of("quoin", "runtime", "scr");

    private static final String HEALTH_CHECK = "org.apache.felix.hc.api.HealthCheck";

    @TempDir
    Path data;

    private final int port = Ports.free();

    @Test
    void bundlesAreListedStoppedAndStartedByTheShell() throws Exception {
        try (QuoinFramework framework = withShell();
                Client client = new Client(port)) {
            client.putWhenServed("key", "1");
            assertThat(execute(framework, "felix:lb -s"))
                    .contains("dev.quoin.server", "dev.quoin.v3")
                    .doesNotContain("Installed");
            assertThat(execute(framework, "quoin:bundles")).containsPattern("dev\\.quoin\\.v3 +\\S+ +running");

            execute(framework, "quoin:bundle stop v3");
            assertThat(client.tryPut("key", "2").isOk()).isFalse();
            assertThat(execute(framework, "quoin:bundles")).containsPattern("dev\\.quoin\\.v3 +\\S+ +stopped");
            execute(framework, "quoin:bundle start v3");
            assertThat(client.tryPut("key", "2")).isEqualTo(Status.OK);

            for (String command : List.of("bundles --all", "follow -w json")) {
                assertThat(execute(framework, "quoin:" + command).replaceFirst("null\n$", ""))
                        .isEqualTo(new Shell(data)
                                .run("'%s/bin/quoin' --data-dir . %s".formatted(Features.HOME, command)));
            }
            assertThat(execute(framework, "quoin:bundle update shell")).contains("update dev.quoin.shell: ");
            assertThat(execute(framework, "quoin:backend list")).containsPattern("xodus +yes +yes +[\\d.]+ \\w*B");
        }
    }

    @Test
    void theStoreIsMovedDefragmentedAndSavedByTheShell() throws Exception {
        try (QuoinFramework framework = withShell();
                Client client = new Client(port)) {
            client.putWhenServed("key", "1");
            awaitHealth(framework, "ready");
            assertThat(execute(framework, "quoin:status"))
                    .containsPattern("state +serving")
                    .contains("xodus");
            assertThat(execute(framework, "quoin:members")).contains("http://127.0.0.1:" + port);
            assertThat(execute(framework, "quoin:features"))
                    .contains(new Features()
                            .needed("quoin").stream()
                                    .filter(feature -> !WITHOUT_CHOICE.contains(feature))
                                    .toList())
                    .containsPattern("api-v3 +yes");

            execute(framework, "quoin:backend switch mvstore");
            assertThat(execute(framework, "quoin:backends")).containsPattern("mvstore +yes");
            execute(framework, "quoin:defragment");
            assertThat(execute(framework, "quoin:cancel")).contains("nothing to cancel");
            Path saved = data.resolve("saved.db");
            execute(framework, "quoin:snapshot " + saved);
            assertThat(Etcdctl.print("snapshot", "status", saved.toString(), "-w", "json"))
                    .contains("\"revision\":2,");
            assertThat(client.range("key")).isEqualTo(Map.of("key", "1"));

            assertThat(execute(framework, "felix:help")).contains("quoin:backend", "quoin:defragment");
            assertThat(execute(framework, "felix:help quoin:backend")).contains("while serving");
            assertThat(execute(framework, "quoin:defrag --help")).contains("Defragments the store");
            assertThat(execute(framework, "quoin:snapshot --help")).contains("quoin:snapshot FILE");
            assertThatThrownBy(() -> execute(framework, "quoin:backend mvstore"))
                    .hasStackTraceContaining("Unmatched argument");
        }
    }

    @Test
    void theStoreMovesWhenTheConfigurationNamesAnotherBackend() throws Exception {
        try (QuoinFramework framework = withShell();
                Client client = new Client(port)) {
            client.putWhenServed("key/1", "1");
            long term = client.term();
            try (Watched watched = client.watch("key/")) {
                framework.configureMember(Map.of("storage-backend", "bolt"));
                await().atMost(Client.PATIENCE)
                        .untilAsserted(() -> assertThat(Path.of(System.getProperty("dev.quoin.log.outputs")))
                                .content()
                                .contains("cannot switch to the configured storage-backend bolt"));
                assertThat(execute(framework, "quoin:backends")).containsPattern("xodus +yes");
                framework.configureMember(Map.of("storage-backend", "mvstore"));
                await().atMost(Client.PATIENCE)
                        .untilAsserted(() ->
                                assertThat(execute(framework, "quoin:backends")).containsPattern("mvstore +yes"));
                client.put("key/2", "2");
                assertThat(watched.next()).isEqualTo("key/2=2");
                assertThat(watched.open()).isTrue();
            }
            assertThat(client.range("key/")).isEqualTo(Map.of("key/1", "1", "key/2", "2"));
            assertThat(client.term()).isEqualTo(term);
        }
    }

    @Test
    void anotherVersionBesideTheOneThatServesIsRefusedWithTheWayToUpdate() throws Exception {
        try (QuoinFramework framework = withShell();
                Client client = new Client(port)) {
            client.putWhenServed("key", "1");
            Path jar = TestJar.bundle("dev.quoin.v3", "9.0.0").write(data.resolve("v3.jar"));
            Bundle second = framework.context().installBundle(jar.toUri().toString());
            assertThatThrownBy(second::start).hasStackTraceContaining("quoin bundle update v3 FILE");
            assertThat(client.tryPut("key", "2")).isEqualTo(Status.OK);
        }
    }

    @Test
    void healthChecksSayWhetherTheMemberIsLiveAndReady() throws Exception {
        try (QuoinFramework framework = withShell();
                Client client = new Client(port)) {
            client.putWhenServed("key", "1");
            awaitHealth(framework, "live");
            awaitHealth(framework, "ready");
            execute(framework, "quoin:bundle stop mvcc");
            assertThat(health(framework, "live")).contains("status=CRITICAL", "mvcc");
            assertThat(health(framework, "ready")).contains("status=TEMPORARILY_UNAVAILABLE", "mvcc");
            execute(framework, "quoin:bundle start mvcc");
            client.putWhenServed("key", "2");
            awaitHealth(framework, "live");
            awaitHealth(framework, "ready");
        }
    }

    private QuoinFramework withShell() throws Exception {
        QuoinFramework framework = QuoinFramework.started(data, port, "quoin");
        install(framework, FELIX + "gogo.runtime", FELIX + "gogo.command");
        install(framework, "slf4j-nop", "slf4j-api", FELIX + "healthcheck.api");
        return framework;
    }

    private static void install(QuoinFramework framework, String... jars) throws BundleException {
        for (String jar : jars) {
            Path file = JARS.resolve(jar + ".jar");
            Bundle installed = framework.context().installBundle("reference:" + file.toUri());
            if (installed.getHeaders().get(Constants.FRAGMENT_HOST) == null) {
                installed.start(Bundle.START_TRANSIENT);
            }
        }
    }

    /** Waits until all is well: a member answers clients a moment before it has published itself and is ready. */
    private static void awaitHealth(QuoinFramework framework, String tag) {
        await().atMost(Client.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(health(framework, tag)).contains("status=OK"));
    }

    /** What the health check with this tag answers. */
    private static String health(QuoinFramework framework, String tag) throws Exception {
        BundleContext context = framework.context();
        ServiceReference<?> reference = context.getAllServiceReferences(HEALTH_CHECK, "(hc.tags=" + tag + ")")[0];
        Object check = context.getService(reference);
        Class<?> type = Class.forName(HEALTH_CHECK, false, check.getClass().getClassLoader());
        Object result = type.getMethod("execute").invoke(check);
        context.ungetService(reference);
        return result.toString();
    }

    /** By names: Gogo's classes live inside the framework. */
    private static String execute(QuoinFramework framework, String command) throws ReflectiveOperationException {
        BundleContext context = framework.context();
        ServiceReference<?> reference = context.getServiceReference(PROCESSOR);
        Object processor = context.getService(reference);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (PrintStream print = new PrintStream(out, true, StandardCharsets.UTF_8)) {
            ClassLoader loader = processor.getClass().getClassLoader();
            Class<?> type = Class.forName(PROCESSOR, false, loader);
            Object session = type.getMethod("createSession", InputStream.class, OutputStream.class, OutputStream.class)
                    .invoke(processor, new ByteArrayInputStream(new byte[0]), print, print);
            Class<?> sessionType = Class.forName("org.apache.felix.service.command.CommandSession", false, loader);
            print.println(sessionType.getMethod("execute", CharSequence.class).invoke(session, command));
            sessionType.getMethod("close").invoke(session);
        }
        context.ungetService(reference);
        return out.toString(StandardCharsets.UTF_8);
    }
}
