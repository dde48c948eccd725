package dev.quoin.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class FormerKarafDefaultTest {
    @TempDir
    Path base;

    private Map<String, Object> effective(Map<String, Object> given) {
        return FormerKarafDefault.keep(given, Map.of("karaf.base", base.toString(), "karaf.data", base + "/data")::get);
    }

    @Test
    void theDefaultGivesWayToAStoreInTheFormerOneUntilItHasItsOwn() throws IOException {
        Map<String, Object> shipped = Map.of("data-dir", base + "/quoin-data");
        Map<String, Object> chosen = Map.of("data-dir", base + "/elsewhere");
        assertThat(effective(shipped)).isEqualTo(shipped);

        Files.createDirectories(base.resolve("data/quoin/member"));
        assertThat(effective(shipped)).containsEntry("data-dir", base + "/data/quoin");
        assertThat(effective(chosen)).isEqualTo(chosen);

        Files.createDirectories(base.resolve("quoin-data/member"));
        assertThat(effective(shipped)).isEqualTo(shipped);
    }
}
