package dev.quoin.launcher.flags;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code --peer-ca-key-file} beside other flags. */
class PeerCaFlagTest {
    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--listen-peer-urls=http://127.0.0.1:2380",
                "--listen-peer-urls=https://127.0.0.1:2380",
                "--peer-client-cert-auth",
                "--peer-crl-file=revoked.pem"
            })
    void needsNoOtherFlagAndAcceptsThoseThatAgree(String flag) throws IOException {
        assertThat(launch(flag).configuration("dev.quoin.endpoint")).containsEntry("peer-ca-key-file", "peer-ca.pem");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--peer-cert-file=a",
                "--peer-key-file=a",
                "--peer-trusted-ca-file=a",
                "--peer-cert-allowed-cn=a",
                "--peer-cert-allowed-hostname=a",
                "--peer-auto-tls"
            })
    void namesTheFlagThatContradictsIt(String flag) throws IOException {
        Launched launched = launch(flag);
        assertThat(launched.plan()).isEmpty();
        assertThat(launched.err() + launched.log()).contains("remove either it or " + flag.replace("=a", ""));
    }

    private Launched launch(String flag) throws IOException {
        return Launched.with(directory, Map.of("ETCD_PEER_CA_KEY_FILE", "peer-ca.pem"), List.of(flag));
    }
}
