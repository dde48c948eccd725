package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Ports;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceReference;

/** What is stopped or replaced leaves no thread and no class behind. */
@Tag("long")
final class LeakTest {
    /** In the order in which their services depend on each other. */
    private static final List<String> REPLACED =
            List.of("backend.xodus", "backend", "raft", "wal", "snapshot", "v2store", "mvcc", "server", "v3");

    /** For the first request: old versions have then run code that new ones never run, as on a busy machine. */
    private static final Map<String, String> ALL_SLOW = Map.of("warning-unary-request-duration", "0");

    @TempDir
    Path data;

    @Test
    void nothingIsLeftAfterAReplacedBundle() throws Exception {
        int port = Ports.free();
        try (QuoinFramework framework = QuoinFramework.started(QuoinFramework.settings(data, port), ALL_SLOW, "quoin");
                Client client = new Client(port)) {
            client.putWhenServed("key/0", "v0");
            framework.configureMember(Map.of());
            Map<String, String> written = new LinkedHashMap<>(Map.of("key/0", "v0"));
            OldLoaders replaced = new OldLoaders();
            for (String part : REPLACED) {
                replaced.add(framework.bundle(part));
                framework.bundle(part).update();
                client.putWhenServed("key/" + part, "v");
                written.put("key/" + part, "v");
            }
            assertThat(client.range("key/")).isEqualTo(written);
            assertThat(framework.failures()).isEmpty();
            replaced.awaitCollected();
        }
    }

    /** Each change makes the member check all components. SCR announces its count every five seconds. */
    @Test
    void anIdleMemberActivatesNoComponent() throws Exception {
        int port = Ports.free();
        try (QuoinFramework framework = QuoinFramework.started(data, port, "quoin");
                Client client = new Client(port)) {
            client.putWhenServed("key", "value");
            ServiceReference<?> runtime = framework.context()
                    .getAllServiceReferences("org.osgi.service.component.runtime.ServiceComponentRuntime", null)[0];
            AtomicLong last = new AtomicLong(-1);
            Await.that("the components to stay as they are")
                    .during(Duration.ofSeconds(12))
                    .until(() -> {
                        long count = (Long) runtime.getProperty(Constants.SERVICE_CHANGECOUNT);
                        return last.getAndSet(count) == count;
                    });
        }
    }

    @Test
    void nothingIsLeftOfAFrameworkThatWasStopped() throws Exception {
        LiveThreads threads = LiveThreads.sinceNow();
        OldLoaders loaders = runOnce();
        threads.awaitNoneBut();
        loaders.awaitCollected();
    }

    /** In a method of its own, so that no local variable keeps the framework. */
    private OldLoaders runOnce() throws Exception {
        OldLoaders loaders = new OldLoaders();
        int port = Ports.free();
        try (QuoinFramework framework = QuoinFramework.started(data, port, "quoin");
                Client client = new Client(port)) {
            client.putWhenServed("key", "value");
            framework.bundles().forEach(loaders::add);
        }
        return loaders;
    }
}
