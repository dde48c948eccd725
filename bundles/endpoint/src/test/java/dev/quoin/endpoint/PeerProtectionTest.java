package dev.quoin.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.common.datadir.TlsOnlyMarker;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PeerProtectionTest {
    @TempDir
    Path directory;

    @Test
    void aMemberThatHasLostTheFlagSaysSoUntilItServes() throws Exception {
        new TlsOnlyMarker(directory).write();
        try (PeerProtection protection = withoutFlag()) {
            assertThat(protection.problems()).singleElement().asString().contains("now lacks it");
            protection.reportPlainMembers(List.of());
            assertThat(protection.problems()).isEmpty();
        }
    }

    @Test
    void aMemberThatNeverHadTheFlagSaysNothing() throws Exception {
        try (PeerProtection protection = withoutFlag()) {
            assertThat(protection.problems()).isEmpty();
        }
    }

    private PeerProtection withoutFlag() throws EndpointException {
        PeerProtection protection = new PeerProtection();
        protection.configure(EndpointSettings.read(Running.config(Map.of("data-dir", directory.toString()))));
        return protection;
    }
}
