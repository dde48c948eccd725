package dev.quoin.launcher.flags;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.lib.log.LogRotation;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The flags of log rotation, profiles and traces. */
class MonitoringFlagsTest {

    @TempDir
    private Path directory;

    @Test
    void takesLogLevelsAsZapSpellsThem() throws IOException {
        for (String level : new String[] {"warning", "Warn"}) {
            assertThat(Launched.with(directory, "--log-level=" + level).plan()).isPresent();
        }
    }

    @Test
    void rotationSettingsCountOnlyWhenRotationIsOn() throws IOException {
        String json = "--log-rotation-config-json={\"MaxAge\":7,\"compress\":true,\"filename\":\"ignored\"}";
        assertThat(rotation("--enable-log-rotation", "--log-outputs=etcd.log", json))
                .isEqualTo(new LogRotation(100L << 20, 7, 0, false, true));
        assertThat(rotation("--log-rotation-config-json=nonsense")).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --log-outputs=stderr                           | --log-outputs requires a single file path
            --log-outputs=a.log,b.log                      | --log-outputs requires a single file path
            --log-rotation-config-json={"maxsize":         | improperly formatted log rotation config
            --log-rotation-config-json=maxsize: 5          | improperly formatted log rotation config
            --log-rotation-config-json={"maxsize": "5"}    | must be a whole number
            --log-rotation-config-json={"compress": 1}     | must be true or false
            --distributed-tracing-sampling-rate=1000001    | tracing sampling rate must be less than 1000000
            --distributed-tracing-address=http://localhost | must be host:port
            """)
    void refusesWhatCannotWork(String flag, String reason) throws IOException {
        String outputs = flag.startsWith("--log-outputs") ? flag : "--log-outputs=etcd.log";
        Launched launched =
                Launched.with(directory, "--enable-log-rotation", "--enable-distributed-tracing", outputs, flag);
        assertThat(launched.status()).isEqualTo(1);
        assertThat(launched.log()).anyMatch(line -> line.contains(reason));
    }

    @Test
    void debugLoggingEnablesProfiles() throws IOException {
        assertThat(Launched.with(directory, "--log-level=debug").configuration(Configurations.ENDPOINT))
                .containsEntry("enable-pprof", true);
    }

    @Test
    void flagsWithoutMeaningOnAJvmAreAcceptedWithAWarning() throws IOException {
        Launched launched = Launched.with(directory, "--memory-mlock");
        assertThat(launched.plan()).isPresent();
        assertThat(launched.log()).anyMatch(line -> line.contains("\"warn\"") && line.contains("--memory-mlock"));
    }

    private LogRotation rotation(String... flags) throws IOException {
        return Launched.with(directory, flags).plan().orElseThrow().logging().rotation();
    }
}
