package dev.quoin.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.itests.support.TestJar;
import io.etcd.jetcd.Client;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/** The options with which members start. */
@Tag("long")
class StartTest {

    /** As with {@link Quoin}: what was unpacked stays for the next class. */
    @BeforeAll
    static void hold() {
        SharedInstallation.acquire();
    }

    @AfterAll
    static void letGo() {
        SharedInstallation.release();
    }

    @Test
    void flagsAreEtcdsAndRefusedInItsWords() {
        ClusterBuilder builder = Cluster.of(1).flags("--heartbeat-interval=200");
        assertThatThrownBy(builder::start)
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining("--election-timeout[500ms] should be at least as 5 times as");
        assertThatThrownBy(() -> Cluster.of(1).flags("--data-dir=/tmp/x")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> Cluster.of(0)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void theCauseOfAFailedStartIsNotHiddenByABundleThatDoesNotStop(@TempDir Path directory) throws IOException {
        ClusterBuilder builder = Cluster.of(1).flags("--storage-backend=nosuch").bundles(slowToStop(directory));
        System.setProperty(SlowToStop.HELD, "true");
        try {
            assertThatThrownBy(builder::start)
                    .hasMessageContaining("nosuch is not installed")
                    .hasStackTraceContaining("did not stop in time");
        } finally {
            System.clearProperty(SlowToStop.HELD);
        }
    }

    /** Stops only when a system property is cleared, because its bundle shares no class with the test. */
    public static final class SlowToStop implements BundleActivator {
        static final String HELD = "slow-to-stop.held";

        @Override
        public void start(BundleContext context) {}

        @Override
        public void stop(BundleContext context) throws InterruptedException {
            while (Boolean.getBoolean(HELD)) {
                Thread.sleep(20);
            }
        }
    }

    private static Path slowToStop(Path directory) throws IOException {
        return TestJar.bundle("com.example.slow")
                .header("Bundle-Activator", SlowToStop.class.getName())
                .header("Import-Package", "org.osgi.framework")
                .classes(SlowToStop.class)
                .write(directory.resolve("slow.jar"));
    }

    @Test
    void clientsAndMembersSpeakTls() throws Exception {
        try (Cluster cluster = Cluster.of(3).tls(Tls.auto()).start()) {
            Member member = cluster.member(0);
            assertThat(member.clientUrl()).hasScheme("https");
            assertThat(member.peerUrl()).hasScheme("https");
            try (KeyClient client = new KeyClient(Client.builder()
                    .endpoints(member.clientUrl())
                    .sslContext(tls -> tls.trustManager(member.certificate().toFile())))) {
                client.put("k");
                assertThat(client.keys("k")).isEqualTo(Set.of("k"));
            }
        }
    }
}
