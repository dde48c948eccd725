package dev.quoin.launcher.flags;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConfigurationsTest {
    @TempDir
    Path directory;

    @Test
    void namesPropertiesAsFlagsWithTypedValues() throws IOException {
        Launched launched = Launched.with(
                directory,
                "--data-dir=d",
                "--listen-client-urls=http://127.0.0.1:2,http://127.0.0.1:1",
                "--advertise-client-urls=http://127.0.0.1:1",
                "--grpc-keepalive-interval=1h30m",
                "--socket-reuse-port",
                "--quota-backend-bytes=-1");
        assertThat(launched.configuration(Configurations.ENDPOINT))
                .containsEntry("listen-client-urls", new String[] {"http://127.0.0.1:1", "http://127.0.0.1:2"})
                .containsEntry("grpc-keepalive-interval", 5_400_000L)
                .containsEntry("socket-reuse-port", true)
                .containsEntry("max-concurrent-streams", 4_294_967_295L)
                .containsEntry("host-whitelist", new String[0])
                .doesNotContainKey("name");
        assertThat(launched.configuration(Configurations.MEMBER))
                .containsEntry("quota-backend-bytes", -1L)
                .containsEntry("data-dir", "d")
                .containsEntry("storage-backend", "")
                .doesNotContainKey("auto-compaction-retention");
    }

    @Test
    void passesTheCopyRateOnlyIfItIsGiven() throws IOException {
        assertThat(Launched.with(directory, "--data-dir=d").configuration(Configurations.MEMBER))
                .doesNotContainKey("backend-copy-rate");
        assertThat(Launched.with(directory, "--data-dir=d", "--backend-copy-rate=67108864")
                        .configuration(Configurations.MEMBER))
                .containsEntry("backend-copy-rate", 67_108_864L);
    }

    @Test
    void passesTheCatchUpEntriesOnlyIfTheyAreGiven() throws IOException {
        assertThat(Launched.with(directory, "--data-dir=d", "--compatibility-level=3.6")
                        .configuration(Configurations.MEMBER))
                .doesNotContainKey("snapshot-catchup-entries");
        for (String flag : List.of("--snapshot-catchup-entries=5000", "--experimental-snapshot-catchup-entries=5000")) {
            assertThat(Launched.with(directory, "--data-dir=d", "--compatibility-level=3.6", flag)
                            .configuration(Configurations.MEMBER))
                    .containsEntry("snapshot-catchup-entries", 5_000L);
        }
    }

    @Test
    void leavesOutDefaultsThatWaitForTheLevel() throws IOException {
        assertThat(Launched.with(directory, "--data-dir=d").configuration(Configurations.MEMBER))
                .doesNotContainKeys("snapshot-count", "pre-vote")
                .containsEntry("compatibility-level", "");
        assertThat(Launched.with(directory, "--data-dir=d", "--snapshot-count=7")
                        .configuration(Configurations.MEMBER))
                .containsEntry("snapshot-count", 7L)
                .doesNotContainKey("pre-vote");
        assertThat(Launched.with(directory, "--data-dir=d", "--compatibility-level=3.4")
                        .configuration(Configurations.MEMBER))
                .containsEntry("snapshot-count", 100_000L)
                .containsEntry("pre-vote", false);
        assertThat(Launched.with(directory, "--data-dir=d", "--compatibility-level=3.6")
                        .configuration(Configurations.MEMBER))
                .containsEntry("snapshot-count", 10_000L)
                .containsEntry("pre-vote", true);
    }

    @Test
    void givesOlderNamesToTheNewerProperty() throws IOException {
        assertThat(member("--experimental-warning-apply-duration=5s")).containsEntry("warning-apply-duration", 5_000L);
        assertThat(member("--experimental-warning-apply-duration=5s", "--warning-apply-duration=1s"))
                .containsEntry("warning-apply-duration", 1_000L)
                .doesNotContainKey("experimental-warning-apply-duration");
        assertThat(member()).containsEntry("warning-apply-duration", 100L);
    }

    @Test
    void emptiesAdvertisedUrlsOnlyWhereTheyAreRequired() throws IOException {
        assertThat(member("--listen-client-http-urls=http://127.0.0.1:9"))
                .containsEntry("advertise-client-urls", new String[] {"http://localhost:2379"});
    }

    @Test
    void hasTheDefaultsThatTheManualPromises() throws IOException {
        Launched launched = Launched.with(directory, "--data-dir=d");

        assertThat(launched.configuration(Configurations.ENDPOINT))
                .containsEntry("listen-client-urls", new String[] {"http://localhost:2379"})
                .containsEntry("listen-peer-urls", new String[] {"http://localhost:2380"});
        assertThat(launched.configuration(Configurations.MEMBER))
                .containsEntry("max-request-bytes", 1536L << 10)
                .containsEntry("max-txn-ops", 128L)
                .containsEntry("quota-backend-bytes", 0L)
                .containsEntry(Launch.STANDALONE, true)
                .containsEntry("unsafe-no-fsync", false);
    }

    private Map<String, Object> member(String... arguments) throws IOException {
        String[] all = java.util.Arrays.copyOf(arguments, arguments.length + 1);
        all[arguments.length] = "--data-dir=d";
        return Launched.with(directory, all).configuration(Configurations.MEMBER);
    }
}
