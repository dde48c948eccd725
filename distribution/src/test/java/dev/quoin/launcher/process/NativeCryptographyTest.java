package dev.quoin.launcher.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.launcher.flags.LaunchLog;
import dev.quoin.lib.log.EtcdLog;
import dev.quoin.lib.log.LineForm;
import dev.quoin.lib.log.LogLevel;
import dev.quoin.lib.log.LogSettings;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import java.security.Security;
import java.security.Signature;
import java.util.List;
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
    void theJdkServesWhereThereIsNoLibraryAndOneLineSaysSo() throws Exception {
        assertThat(lineAfterInstalling()).contains("\"provider\":\"SunJCE\"", "native-provider-error", "lib/native");
    }

    @Test
    void aTruncatedLibraryIsNotLoaded() throws Exception {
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

    private String lineAfterInstalling() throws Exception {
        Path file = home.resolve("log");
        LaunchLog log =
                LaunchLog.of(EtcdLog::open, new LogSettings(LogLevel.INFO, LineForm.JSON, List.of(file.toString())));
        NativeCryptography.installOnFirstUse(home, log);
        NativeCryptography.installOnFirstUse(home, log);
        assertThat(MessageDigest.getInstance("SHA-256").digest()).isNotEmpty();
        assertThat(file).isEmptyFile();
        assertThat(Signature.getInstance("SHA256withRSA").getProvider().getName())
                .isEqualTo("SunRsaSign");
        assertThat(Files.readAllLines(file)).hasSize(1);
        return Files.readString(file);
    }

    @Test
    void theFirstLookUpIsAlreadyServedByTheInstalledProvider() throws Exception {
        Provider real = new Provider("Real", "1", "") {
            private static final long serialVersionUID = 1;

            {
                putService(new Service(this, "KeyFactory", "RSA", "", null, null) {
                    @Override
                    public Object newInstance(Object parameter) throws NoSuchAlgorithmException {
                        return Security.getProvider("SunRsaSign")
                                .getService("KeyFactory", "RSA")
                                .newInstance(null);
                    }
                });
            }
        };
        Provider deferred = new DeferredProvider(() -> real);
        Security.insertProviderAt(deferred, 1);
        assertThat(KeyFactory.getInstance("RSA").getProvider().getName()).isEqualTo("Real");
        assertThat(Security.getProvider(deferred.getName())).isNull();
    }
}
