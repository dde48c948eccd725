package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.client.Client;
import dev.quoin.client.ClientTls;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.itests.support.tls.TestCertificate;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The process {@code bin/quoin deploy apply}, against three members with authentication and with mutual TLS on both ports. */
final class SecuredDeploymentTest {
    private static final String PASSWORD = "secret";

    private final Path directory;
    private final Path certificate;
    private final Path key;

    SecuredDeploymentTest(@TempDir Path directory) {
        this.directory = directory;
        certificate = directory.resolve("tls.crt");
        key = directory.resolve("tls.key");
    }

    @Test
    void onlyRootDeploysAndTheFilterTakesEffectOnEveryMember() throws Exception {
        writeCertificate();
        Deployer deployer = new Deployer(directory.resolve("operator"));
        String file = deployer.text(
                "{bundles: ['%s'], required-filters: [%s], trial: 0s, samples: {put: forbidden/a, expect: refuse}}"
                        .formatted(GuardBundle.filter(directory), GuardBundle.NAME));
        try (Cluster cluster = Cluster.of(
                directory, Collections.nCopies(3, Server.Kind.QUOIN), member -> secure(deployer.trustedBy(member)))) {
            for (Server member : cluster.members()) {
                member.launch();
            }
            cluster.members().forEach(Server::awaitReady);
            Server first = cluster.member(0);
            List.of(
                            "--endpoints=" + first.endpoint(),
                            "--cacert=" + certificate,
                            "--cert=" + certificate,
                            "--key=" + key)
                    .forEach(deployer::use);

            try (Client root = asRoot(first)) {
                enableAuthentication(root);
                assertThat(deployer.fails("apply", file, "--user=alice:" + PASSWORD))
                        .contains("permission denied");
                assertThat(root.get("_quoin/deploy/deployment").join()).isEmpty();
                root.put("forbidden/before", "v").join();
            }

            try (Program apply = deployer.startApply(file, "--user=root:" + PASSWORD)) {
                assertThat(apply.awaitExit()).as(apply.log()).isZero();
                assertThat(apply.log()).contains("runs on 3 of 3 members");
            }
            for (Server member : cluster.members()) {
                try (Client root = asRoot(member)) {
                    assertThatThrownBy(root.put("forbidden/after", "v")::join)
                            .hasMessageContaining(GuardBundle.REFUSAL);
                    root.put("allowed", "v").join();
                }
            }
        }
    }

    private void secure(Server member) {
        member.embedded().https().clientTls().flags("--bcrypt-cost=4");
        for (String port : List.of("--", "--peer-")) {
            member.flags(
                    port + "cert-file=" + certificate,
                    port + "key-file=" + key,
                    port + "trusted-ca-file=" + certificate,
                    port + "client-cert-auth");
        }
    }

    private Client asRoot(Server member) throws IOException {
        return Client.builder()
                .endpoints(member.endpoint())
                .tls(ClientTls.fromFiles(certificate, certificate, key, false))
                .credentials("root", PASSWORD)
                .failoverTimeout(Await.LIMIT)
                .build();
    }

    private static void enableAuthentication(Client client) {
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(client.channel());
        for (String user : List.of("root", "alice")) {
            auth.userAdd(AuthUserAddRequest.newBuilder()
                    .setName(user)
                    .setPassword(PASSWORD)
                    .build());
        }
        auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser("root")
                .setRole("root")
                .build());
        auth.authEnable(AuthEnableRequest.getDefaultInstance());
    }

    /** One self-signed certificate serves as the authority, the members' and the clients'. It names no user. */
    private void writeCertificate() throws Exception {
        TestCertificate own = TestCertificate.authority("test")
                .subject("O=test")
                .names("127.0.0.1")
                .selfSigned();
        Files.writeString(certificate, own.chainPem());
        Files.writeString(key, own.keyPem());
    }
}
