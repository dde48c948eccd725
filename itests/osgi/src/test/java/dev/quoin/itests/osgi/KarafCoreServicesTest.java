package dev.quoin.itests.osgi;

import static dev.quoin.itests.support.OwnProviders.REPLACEMENT;
import static dev.quoin.itests.support.OwnProviders.WRAPPER;
import static dev.quoin.itests.support.OwnProviders.WRAPPER_LINE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.OwnProviders;
import dev.quoin.itests.support.Ports;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A wrapper and a replacement of the WAL under Karaf's own commands. */
@Tag("felix")
@Tag("long")
final class KarafCoreServicesTest {
    private static final Path KAR = Path.of(System.getProperty("quoin.kar")).normalize();

    private final int port = Ports.free();
    private final Client client = new Client(port);
    private final List<String> written = new ArrayList<>();
    private KarafContainer karaf;
    private OwnProviders providers;

    @BeforeEach
    void start(@TempDir Path home, @TempDir Path jars) throws Exception {
        providers = new OwnProviders(jars);
        karaf = KarafContainer.unpacked(home);
        karaf.configure(
                MemberSettings.ENDPOINT,
                Map.of(
                        "listen-client-urls", "http://127.0.0.1:" + port,
                        "listen-peer-urls", "http://127.0.0.1:" + Ports.free()));
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        karaf.close();
    }

    @Test
    void aMemberWaitsForTheFeatureThatEncryptsAndThenFollowsTheProvidersThatAreInstalled() throws Exception {
        Path keys = Files.writeString(karaf.home().resolve("keys"), "current = k1\nk1 = " + "A".repeat(43) + "=\n");
        karaf.write("dev.quoin.encryption", Map.of("encryption-key-file", keys.toString()));
        karaf.shell("kar:install --no-start " + KAR.toUri()
                + "; feature:uninstall quoin; feature:install quoin-api-v3 quoin-storage-xodus quoin-commands");
        karaf.installApplication();
        patiently(() -> assertThat(karaf.shell("quoin:status")).contains("not serving", "encryption"));
        assertThat(karaf.home().resolve("quoin-data/member/wal")).doesNotExist();

        karaf.shell("feature:install quoin-encryption");
        assertServesOn();
        patiently(() -> assertThat(karaf.shell("quoin:status")).contains("use the key k1"));

        karaf.shell("bundle:install -s " + providers.withOwnFormat().toUri());
        patiently(() -> assertThat(karaf.shell("quoin:status")).contains("is not found whole", REPLACEMENT));
        karaf.shell("bundle:uninstall " + REPLACEMENT);
        assertServesOn();

        karaf.shell("bundle:install -s " + providers.wrapper().toUri());
        assertServesOn(WRAPPER);
        assertThat(karaf.log()).contains(WRAPPER_LINE);
        karaf.shell("bundle:install -s " + providers.replacement().toUri());
        assertServesOn(WRAPPER, REPLACEMENT);

        karaf.shell("bundle:stop " + WRAPPER);
        patiently(() -> assertThat(karaf.shell("quoin:status")).contains("waiting for the bundle " + WRAPPER));
        karaf.shell("bundle:start " + WRAPPER);
        assertServesOn(WRAPPER, REPLACEMENT);

        karaf.shell("bundle:uninstall " + REPLACEMENT);
        assertServesOn(WRAPPER);
        karaf.shell("bundle:uninstall " + WRAPPER);
        assertServesOn();
    }

    /** Karaf starts the user's bundle after Quoin's, and stops it before them. */
    @Test
    void aFormatOfItsOwnAndADeployedWrapperServeFromTheFirstStartAndOverARestart() throws Exception {
        karaf.shell("bundle:install " + providers.withOwnFormat().toUri());
        karaf.deploy(providers.wrapper());
        patiently(() -> assertThat(karaf.shell("bundle:list -s -t 0")).contains(WRAPPER));
        karaf.deploy(KAR);
        patiently(() -> assertThat(karaf.shell("quoin:status")).contains("waiting", REPLACEMENT));
        karaf.shell("bundle:start " + REPLACEMENT);
        assertServesOn(WRAPPER, REPLACEMENT);
        karaf.installApplication();
        restart();
        assertServesOn(WRAPPER, REPLACEMENT);
        assertThat(karaf.log()).contains(WRAPPER_LINE);

        Files.delete(karaf.home().resolve("deploy/" + WRAPPER + ".jar"));
        assertServesOn(REPLACEMENT);
        assertThat(karaf.home().resolve("quoin-data/member/wal"))
                .isDirectoryContaining("glob:**.own")
                .isDirectoryNotContaining("glob:**.wal");
    }

    private void restart() throws Exception {
        karaf.close();
        Files.delete(karaf.home().resolve("data/log/karaf.log"));
        karaf = karaf.startedAgain();
    }

    /** The member serves on exactly these bundles of the user's, and has all keys that were ever written. */
    private void assertServesOn(String... bundles) {
        patiently(() -> {
            String status = karaf.shell("quoin:status");
            assertThat(status).doesNotContain("not serving").contains("serving");
            assertThat(List.of(WRAPPER, REPLACEMENT))
                    .filteredOn(status::contains)
                    .as(status)
                    .containsExactly(bundles);
        });
        written.add("key" + written.size());
        client.putWhenServed(written.get(written.size() - 1), "v");
        assertThat(client.range("key")).containsOnlyKeys(written);
    }

    private static void patiently(ThrowingRunnable assertion) {
        KarafContainer.await("the status").untilAsserted(assertion);
    }
}
