package dev.quoin.launcher.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.launcher.flags.LaunchLog;
import dev.quoin.lib.log.EtcdLog;
import dev.quoin.lib.log.LineForm;
import dev.quoin.lib.log.LogLevel;
import dev.quoin.lib.log.LogSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NativeCryptographyTest {
    @TempDir
    Path home;

    @AfterEach
    void forget() {
        System.clearProperty("quoin.tls.provider");
    }

    @Test
    void theJdkServesWhereThereIsNoLibraryAndOneLineSaysSo() throws IOException {
        assertThat(lineAfterInstalling()).contains("\"provider\":\"SunJCE\"", "native-provider-error", "lib/native");
    }

    @Test
    void aTruncatedLibraryIsNotLoaded() throws IOException {
        Path platform =
                home.resolve("lib/native/" + System.getProperty("os.name") + "-" + System.getProperty("os.arch"));
        byte[] head = ByteBuffer.allocate(4_096)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(40, 9_000_000)
                .array();
        Files.write(
                Files.createDirectories(platform).resolve(System.mapLibraryName("amazonCorrettoCryptoProvider")), head);
        assertThat(lineAfterInstalling()).contains("\"provider\":\"SunJCE\"", "is truncated");
    }

    private String lineAfterInstalling() throws IOException {
        Path file = home.resolve("log");
        LaunchLog log =
                LaunchLog.of(EtcdLog::open, new LogSettings(LogLevel.INFO, LineForm.JSON, List.of(file.toString())));
        NativeCryptography.install(home, log);
        NativeCryptography.install(home, log);
        assertThat(Files.readAllLines(file)).hasSize(1);
        return Files.readString(file);
    }

    @Test
    void isLoadedOnlyForAProcessThatUsesTls() {
        assertThat(isUseful("listen-peer-urls", new String[] {"http://a:1", "https://a:2"}))
                .isTrue();
        assertThat(isUseful("endpoints", "unixs://socket:0")).isTrue();
        assertThat(isUseful("cacert", "ca.crt")).isTrue();
        assertThat(isUseful("peer-cert-file", "peer.crt")).isTrue();
        assertThat(isUseful("peer-cert-file", "")).isFalse();
        assertThat(isUseful("listen-client-urls", "http://a:1")).isFalse();
    }

    private static boolean isUseful(String name, Object value) {
        return NativeCryptography.isUseful(Map.of("pid", Map.of(name, value)));
    }
}
