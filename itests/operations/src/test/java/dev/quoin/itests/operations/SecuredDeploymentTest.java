package dev.quoin.itests.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.client.Client;
import dev.quoin.client.ClientTls;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Cluster;
import dev.quoin.itests.support.Program;
import dev.quoin.itests.support.Server;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.bouncycastle.openssl.jcajce.JcaPKCS8Generator;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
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
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(256);
        KeyPair pair = generator.generateKeyPair();
        X500Name name = new X500Name("O=test");
        Instant now = Instant.now();
        var builder = new JcaX509v3CertificateBuilder(
                        name,
                        BigInteger.ONE,
                        Date.from(now.minusSeconds(3600)),
                        Date.from(now.plusSeconds(3600)),
                        name,
                        pair.getPublic())
                .addExtension(Extension.basicConstraints, true, new BasicConstraints(true))
                .addExtension(
                        Extension.subjectAlternativeName,
                        false,
                        new GeneralNames(new GeneralName(GeneralName.iPAddress, "127.0.0.1")));
        writePem(certificate, builder.build(new JcaContentSignerBuilder("SHA256withECDSA").build(pair.getPrivate())));
        writePem(key, new JcaPKCS8Generator(pair.getPrivate(), null));
    }

    private static void writePem(Path file, Object content) throws IOException {
        try (JcaPEMWriter out = new JcaPEMWriter(Files.newBufferedWriter(file))) {
            out.writeObject(content);
        }
    }
}
