package dev.quoin.operator.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.client.Client;
import dev.quoin.gocompat.x509.SelfSigned;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.Server.Kind;
import dev.quoin.rpc.etcdserverpb.StatusRequest;
import dev.quoin.rpc.grpc.etcdserverpb.MaintenanceGrpc;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EtcdConnectionTest {
    @TempDir
    Path directory;

    @BeforeEach
    void issue() throws Exception {
        for (String name : List.of("own", "other")) {
            SelfSigned.ecdsa(List.of("127.0.0.1"), 1, Instant.now().minusSeconds(60))
                    .write(directory.resolve(name + ".crt"), directory.resolve(name + ".key"));
        }
    }

    /** The one certificate is the authority, and that of both sides. */
    @Test
    @Tag("ci")
    void presentsTheSecretsCertificateWithoutAFile() throws IOException {
        Path certificate = directory.resolve("own.crt");
        String[] before = temporaryFiles();
        try (Server etcd = Server.of(Kind.ETCD, directory.resolve("data"))
                        .clientTls()
                        .flags("--cert-file=" + certificate, "--key-file=" + directory.resolve("own.key"))
                        .flags("--trusted-ca-file=" + certificate, "--client-cert-auth")
                        .start();
                EtcdConnection connection = open(etcd.endpoint(), "own.key")) {
            assertThat(MaintenanceGrpc.newBlockingStub(connection.client().channel())
                            .withDeadlineAfter(1, TimeUnit.MINUTES)
                            .status(StatusRequest.getDefaultInstance())
                            .getVersion())
                    .startsWith("3.");
            assertThat(temporaryFiles()).containsExactlyInAnyOrder(before);
        }
    }

    @Test
    void anErrorNamesTheKeyOfTheSecret() {
        assertThatThrownBy(() -> open("https://127.0.0.1:1", "other.key"))
                .hasMessage("tls: private key does not match public key (etcd-client.key, etcd-client.crt)");
        assertThatThrownBy(() -> open("https://127.0.0.1:1", "own.crt"))
                .hasMessage("no unencrypted PEM private key in etcd-client.key");
    }

    private static String[] temporaryFiles() {
        return Path.of(System.getProperty("java.io.tmpdir")).toFile().list((parent, name) -> name.contains("operator"));
    }

    private EtcdConnection open(String endpoint, String key) throws IOException {
        return EtcdConnection.open(
                Client.builder().endpoints(endpoint),
                new SecretBuilder()
                        .withNewMetadata()
                        .withName("tls")
                        .endMetadata()
                        .addToData("etcd-client-ca.crt", encoded("own.crt"))
                        .addToData("etcd-client.crt", encoded("own.crt"))
                        .addToData("etcd-client.key", encoded(key))
                        .build());
    }

    private String encoded(String name) throws IOException {
        return Base64.getEncoder().encodeToString(Files.readAllBytes(directory.resolve(name)));
    }
}
