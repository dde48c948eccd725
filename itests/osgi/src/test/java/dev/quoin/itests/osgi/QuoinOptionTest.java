package dev.quoin.itests.osgi;

import static dev.quoin.exam.QuoinOption.quoin;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.exam.ContainerType;
import dev.quoin.exam.QuoinContainer;
import dev.quoin.exam.QuoinOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code quoin-exam} without Pax Exam's runner; {@link ExamplesTest} uses it with the runner. */
@Tag("smoke")
final class QuoinOptionTest {
    @TempDir
    Path directory;

    @Test
    void servesInEquinoxAtOnceAndLeavesNoFiles() {
        Path storage;
        try (QuoinContainer container = built("quoin")
                        .container(ContainerType.EQUINOX)
                        .setting(QuoinOption.MEMBER, "max-request-bytes", "1000")
                        .start();
                Client client = new Client(container.clientUrl().getPort())) {
            client.put("key", "value");
            assertThat(client.range("key")).isEqualTo(Map.of("key", "value"));
            assertThat(client.tryPut("key", "v".repeat(2000)).getDescription()).contains("too large");
            assertThat(container.bundleContext().getBundle().getSymbolicName()).isEqualTo("org.eclipse.osgi");
            assertThat(container.bundleContext().getProperty(QuoinOption.CLIENT_URL))
                    .isEqualTo(container.clientUrl().toString());
            storage = Path.of(container.bundleContext().getProperty("org.osgi.framework.storage"));
        }
        assertThat(storage.getParent()).doesNotExist();
    }

    @Test
    void namesWhatIsWrongWithFeaturesAndBundles() throws Exception {
        assertThatThrownBy(() -> built("api-v4").start()).hasMessageContainingAll("api-v4", "api-v3");
        assertThatThrownBy(() -> built().bundles(directory.resolve("none.jar")).start())
                .hasMessageContaining("no bundle at");
        assertThatThrownBy(() -> built().bundles(directory).start()).hasMessageContaining("Bundle-SymbolicName");
        assertThatThrownBy(() -> quoin().distribution(directory)).hasMessageContaining("not an unpacked Quoin");

        Files.writeString(Files.createDirectory(directory.resolve("META-INF")).resolve("MANIFEST.MF"), """
                Manifest-Version: 1.0
                Bundle-ManifestVersion: 2
                Bundle-SymbolicName: mine
                Import-Package: com.example.absent
                """);
        assertThatThrownBy(() -> built("scr").bundles(directory).start()).hasMessageContaining("com.example.absent");
    }

    private static QuoinOption built(String... features) {
        return quoin().distribution(Features.HOME).features(features);
    }
}
