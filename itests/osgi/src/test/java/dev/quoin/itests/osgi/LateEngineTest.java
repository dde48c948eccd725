package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Ports;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;

/** A member whose store is on an engine that comes later than everything else. */
final class LateEngineTest {

    @TempDir
    Path data;

    @Test
    @Tag("long")
    void aMemberThatRefusedServesOnceItsEngineIsInstalledAndStarted() throws Exception {
        int port = Ports.free();
        try (QuoinFramework framework = QuoinFramework.started(data, port, "api-v3", "storage-mvstore")) {
            write(port, "before");
            assertThat(framework.failures()).isEmpty();
        }
        try (QuoinFramework framework = QuoinFramework.started(data, port, "api-v3", "storage-xodus")) {
            awaitFailure(framework);
            assertThat(framework.failures()).containsOnly(refusal("mvstore"));

            List<Bundle> engine = framework.install("storage-mvstore");
            assertThat(engine).extracting(Bundle::getSymbolicName).contains("dev.quoin.backend.mvstore");
            for (Bundle bundle : engine) {
                bundle.start(Bundle.START_TRANSIENT);
            }
            try (Client client = new Client(port)) {
                client.putWhenServed("after", "2");
                assertThat(client.range("before")).isEqualTo(Map.of("before", "1"));
            }
            assertThat(framework.failures()).as("tried again in between").containsOnly(refusal("mvstore"));
        }
    }

    @Test
    void aMemberThatRefusedServesOnceItsSettingIsCorrected() throws Exception {
        int port = Ports.free();
        try (QuoinFramework framework = QuoinFramework.installed(data, port, "api-v3", "storage-xodus")) {
            framework.configureMember(Map.of("storage-backend", "bolt"));
            startAllBut(framework, "");
            awaitFailure(framework);
            assertThat(framework.failures()).containsOnly(refusal("bolt"));

            framework.configureMember(Map.of("storage-backend", "xodus"));
            write(port, "served");
        }
    }

    private static String refusal(String engine) {
        return "storage engine " + engine + " is not installed; installed engines: [xodus]. Add its storage feature;"
                + " bin/etcd also loads its jar from <data-dir>/quoin.bundles. If the storage engine keeps the member from running,"
                + " move <data-dir>/member/snap/backend away and start without --storage-backend; the member then rebuilds its store"
                + " on the default engine (docs/recovery.md#a-failing-engine-or-plugin)";
    }

    @Test
    @Tag("long")
    void anEngineThatIsInstalledIsWaitedForEvenIfANewStoreWouldBeOnAnother() throws Exception {
        int port = Ports.free();
        try (QuoinFramework framework = QuoinFramework.installed(data, port, "quoin")) {
            framework.configureMember(Map.of("storage-backend", "mvstore"));
            startAllBut(framework, "");
            write(port, "before");
        }
        try (QuoinFramework framework = QuoinFramework.installed(data, port, "quoin")) {
            startAllBut(framework, "dev.quoin.backend.mvstore");
            framework.start("backend.mvstore");
            try (Client client = new Client(port)) {
                client.putWhenServed("after", "2");
                assertThat(client.range("before")).isEqualTo(Map.of("before", "1"));
            }
            assertThat(framework.failures()).isEmpty();
        }
    }

    private static void write(int port, String key) {
        try (Client client = new Client(port)) {
            client.putWhenServed(key, "1");
        }
    }

    private static void startAllBut(QuoinFramework framework, String name) throws Exception {
        for (Bundle bundle : framework.bundles()) {
            if (!bundle.getSymbolicName().equals(name)) {
                bundle.start(Bundle.START_TRANSIENT);
            }
        }
    }

    private static void awaitFailure(QuoinFramework framework) {
        Await.until("a failure", () -> !framework.failures().isEmpty());
    }
}
