package dev.quoin.itests.osgi;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What somebody else's container has to do with our bundles; run in Felix and in Equinox. */
@Tag("long")
final class ContainerTest {
    private static final Path LOG = Path.of(System.getProperty("dev.quoin.log.outputs"));

    @TempDir
    Path data;

    private final int port = Ports.free();

    @Test
    void servesAndKeepsItsDataWhenTheContainerIsStartedAgain() throws Exception {
        try (QuoinFramework framework = QuoinFramework.started(data, port, "quoin");
                Client client = new Client(port)) {
            client.putWhenServed("key/1", "1");
            try (Watched watched = client.watch("key/")) {
                client.put("key/2", "2");
                assertThat(watched.next()).isEqualTo("key/2=2");
            }
            assertThat(framework.failures()).isEmpty();
        }
        try (QuoinFramework framework = QuoinFramework.started(data, port, "quoin");
                Client client = new Client(port)) {
            client.putWhenServed("key/3", "3");
            assertThat(client.range("key/")).isEqualTo(Map.of("key/1", "1", "key/2", "2", "key/3", "3"));
            assertThat(framework.failures()).isEmpty();
        }
    }

    @Test
    void takesUpSettingsWithoutStartingTheMemberAgain() throws Exception {
        try (QuoinFramework framework = QuoinFramework.started(data, port, "quoin");
                Client client = new Client(port)) {
            client.putWhenServed("key", "value");
            LiveSettings.Place place = new LiveSettings.Place() {
                @Override
                public void member(Map<String, String> more) throws Exception {
                    framework.configureMember(more);
                }

                @Override
                public void endpoint(Map<String, String> more) throws Exception {
                    framework.configureEndpoint(more);
                }

                @Override
                public void logLevel(String level) throws Exception {
                    framework.configure("dev.quoin.log", Map.of("log-level", level));
                }

                @Override
                public String log() throws Exception {
                    return Files.readString(LOG);
                }
            };
            LiveSettings.quotaAndCompactionChange(client, place);
            LiveSettings.logLevelChanges(client, place);
            LiveSettings.tlsIsTurnedOn(client, port, data, place);
            assertThat(framework.failures()).isEmpty();
        }
    }
}
