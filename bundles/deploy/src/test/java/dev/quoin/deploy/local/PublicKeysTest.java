package dev.quoin.deploy.local;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.deploy.format.Artifact;
import dev.quoin.deploy.format.Content;
import dev.quoin.deploy.format.DeployException;
import dev.quoin.deploy.format.Deployment;
import dev.quoin.deploy.format.Json;
import dev.quoin.deploy.format.Setting;
import dev.quoin.deploy.format.Sha256;
import dev.quoin.deploy.format.SignedDeployment;
import dev.quoin.deploy.format.SigningKeys;
import dev.quoin.deploy.rollout.Trust;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PublicKeysTest {
    private static final Deployment DEPLOYMENT = new Deployment(
            Deployment.FORMAT,
            Deployment.Purpose.APPLY,
            "c",
            5,
            new Content(
                    List.of(new Artifact("a", "1", Sha256.of("a"), 1, List.of())),
                    Map.of("p", Map.of("k", new Setting(Setting.Kind.ENV, List.of("V")))),
                    List.of("a"),
                    "memory"),
            Content.EMPTY,
            "",
            List.of("1"));

    private final String encoded;
    private final SignedDeployment signed;
    private final Trust trust;

    PublicKeysTest() throws GeneralSecurityException {
        KeyPair pair = KeyPairGenerator.getInstance(SigningKeys.ALGORITHM).generateKeyPair();
        encoded = Base64.getEncoder().encodeToString(pair.getPublic().getEncoded());
        signed = SignedDeployment.sign(Json.write(DEPLOYMENT), pair.getPrivate());
        trust = new PublicKeys(List.of(encoded));
    }

    @Test
    void admitsOnlyANewerDocumentOfThisClusterAndKey() throws Exception {
        assertThat(trust.admitToRun(signed, "c", 4)).isEqualTo(DEPLOYMENT);
        assertThatThrownBy(() -> trust.admitToRun(signed, "c", 5)).hasMessageContaining("not newer");
        assertThatThrownBy(() -> trust.admitToRun(signed, "d", 4)).hasMessageContaining("is for the cluster c");
        SignedDeployment foreign = new PublicKeysTest().signed;
        assertThatThrownBy(() -> trust.admitToRun(foreign, "c", 4)).hasMessageContaining("not signed by a key");
        assertThatThrownBy(() -> trust.admitToRun(SignedDeployment.NONE, "", -1))
                .hasMessageContaining("not signed by a key");
    }

    @Test
    void followsTheChangesOfAKeyFile(@TempDir Path directory) throws Exception {
        Path file = directory.resolve("keys");
        Trust ofFile = new PublicKeys(List.of(file.toString()));
        assertThatThrownBy(() -> ofFile.verify(signed)).hasMessageContaining("does not exist");
        Files.writeString(file, new PublicKeysTest().encoded + "\r\n" + encoded, StandardCharsets.UTF_16);
        ofFile.verify(signed);
        Files.writeString(file, "# " + encoded);
        assertThatThrownBy(() -> ofFile.verify(signed)).hasMessageContaining("holds no Ed25519 public key");
    }

    @Test
    void aKeyThatWindowsPowerShellHasAppendedIsNotSilentlySkipped(@TempDir Path directory) throws Exception {
        Path file = Files.writeString(directory.resolve("keys"), new PublicKeysTest().encoded + "\n");
        Files.writeString(file, encoded + "\r\n", StandardCharsets.UTF_16LE, StandardOpenOption.APPEND);
        assertThat(new PublicKeys(List.of(file.toString())).problems())
                .singleElement()
                .asString()
                .contains(file.toString(), "line 2", "save it as UTF-8");
    }

    @Seeded(count = 100)
    void aDamagedDocumentIsRefusedOrUnchanged(long seed) {
        Random random = new Random(seed);
        Fuzz.accepts(
                Fuzz.mutate(random, Json.write(signed).getBytes(UTF_8)),
                DeployException.class,
                input -> assertThat(trust.admitToRun(SignedDeployment.parse(new String(input, UTF_8)), "c", 0))
                        .isEqualTo(DEPLOYMENT));
        Fuzz.accepts(
                Fuzz.mutate(random, signed.document().getBytes(UTF_8)),
                DeployException.class,
                input -> new SignedDeployment(new String(input, UTF_8), "x").read());
    }
}
