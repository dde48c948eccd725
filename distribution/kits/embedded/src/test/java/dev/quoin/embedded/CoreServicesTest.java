package dev.quoin.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Output;
import dev.quoin.itests.support.OwnProviders;
import dev.quoin.itests.support.Tools;
import java.nio.file.Path;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application's own providers of a core service, in an embedded member. */
@Tag("long")
class CoreServicesTest {
    private final Logger wrappersLog = Logger.getLogger("com.example.slowwal");

    @TempDir
    Path directory;

    private Host host;
    private OwnProviders providers;

    @BeforeEach
    void open() {
        host = new Host(directory);
        providers = new OwnProviders(directory);
        wrappersLog.addHandler(host);
    }

    @AfterEach
    void close() {
        wrappersLog.removeHandler(host);
        host.close();
    }

    @Test
    void aWrapperAndAReplacementAreUsedFromTheFirstWriteAndTakeOverExistingData() throws Exception {
        MemberBuilder builder = host.smallMember("a").bundles(providers.wrapper());
        try (EmbeddedMember member = builder.start()) {
            put(member, "wrapped");
            assertThat(host.log()).anyMatch(line -> line.contains(OwnProviders.WRAPPER_LINE));
        }
        host.log().clear();
        try (EmbeddedMember member = builder.bundles(providers.replacement()).start()) {
            put(member, "replaced");
            assertThat(Host.value(member, "wrapped")).isEqualTo("v");
            assertThat(host.log()).anyMatch(line -> line.contains(OwnProviders.WRAPPER_LINE));
            assertThat(quoin("status")).contains(OwnProviders.WRAPPER, OwnProviders.REPLACEMENT);
        }
    }

    @Test
    void aReplacementServesWithoutQuoinsProvider() throws Exception {
        try (EmbeddedMember member = host.smallMember("a")
                .features("-wal")
                .bundles(providers.replacement())
                .start()) {
            put(member, "k");
            assertThat(quoin("bundles")).contains(OwnProviders.REPLACEMENT).doesNotContain("dev.quoin.wal");
        }
    }

    @Test
    void aBundleWithQuoinsNameReplacesIt() throws Exception {
        try (EmbeddedMember member =
                host.smallMember("a").bundles(providers.patched()).start()) {
            put(member, "k");
            assertThat(quoin("bundles")).containsPattern("dev.quoin.wal +9\\.0\\.0 ");
        }
    }

    private static void put(EmbeddedMember member, String key) throws Exception {
        Host.await(member.ready());
        Host.await(member.client().put(key, "v"));
    }

    private String quoin(String command) {
        Output output = Tools.quoin(command, "--data-dir=" + directory.resolve("a"));
        assertThat(output.status()).as(output.text()).isZero();
        return output.text();
    }
}
