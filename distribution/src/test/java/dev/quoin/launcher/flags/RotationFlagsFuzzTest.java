package dev.quoin.launcher.flags;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import dev.quoin.lib.log.LogRotation;
import dev.quoin.settings.flags.FlagTable;
import dev.quoin.settings.flags.Settings;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

final class RotationFlagsFuzzTest {
    private static final FlagTable TABLE = FlagTable.load();
    private static final byte[] VALID =
            "{\"maxsize\": 2, \"MaxAge\":\t3, \"maxbackups\": 4, \"localtime\": false, \"compress\": true, \"\\u00e9\": [1.5]}"
                    .getBytes(UTF_8);

    @Seeded(regressions = 2)
    void aDamagedConfigurationIsReadOrRefused(long seed) throws Exception {
        Random random = new Random(seed);
        assertThat(read(VALID)).isEqualTo(new LogRotation(2 << 20, 3, 4, false, true));
        for (int round = 0; round < 40; round++) {
            Fuzz.accepts(Fuzz.mutate(random, VALID), Refusal.class, RotationFlagsFuzzTest::read);
        }
    }

    private static @Nullable LogRotation read(byte[] json) throws Refusal {
        Settings settings = new Settings(TABLE);
        settings.replace("enable-log-rotation", true);
        settings.replace("log-rotation-config-json", new String(json, UTF_8));
        return RotationFlags.of(settings, List.of("member.log"));
    }
}
