package dev.quoin.launcher.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.launcher.flags.LaunchLog;
import dev.quoin.launcher.framework.CacheDirectory;
import dev.quoin.lib.log.EtcdLog;
import dev.quoin.lib.log.LineForm;
import dev.quoin.lib.log.LogLevel;
import dev.quoin.lib.log.LogSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Felix would ignore a logger that it no longer looks for, and print to standard output again. */
final class FelixLinesTest {
    @Test
    void anErrorOfTheFrameworkIsALineOfTheLog(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("log");
        LogSettings settings = new LogSettings(LogLevel.INFO, LineForm.JSON, List.of(file.toString()));
        try (EtcdLog log = EtcdLog.open(settings);
                CacheDirectory cache = CacheDirectory.create(directory)) {
            ServerFramework framework =
                    ServerFramework.create(directory, cache, Map.of(), LaunchLog.of(unused -> log, settings));
            try {
                framework.start(List.of(), Map.of());
                framework.context().addServiceListener(event -> {
                    throw new IllegalStateException("injected");
                });
                framework.context().registerService(String.class, "a service", null);
            } finally {
                framework.stop();
            }
        }
        assertThat(file).content().contains("\"level\":\"error\"", "IllegalStateException: injected");
    }
}
