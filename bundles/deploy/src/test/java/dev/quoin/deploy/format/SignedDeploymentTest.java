package dev.quoin.deploy.format;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class SignedDeploymentTest {
    private static final String HASH = Sha256.of("a");

    @Test
    void refusesAnotherFormat() {
        for (int format : List.of(Deployment.FORMAT - 1, Deployment.FORMAT + 1)) {
            assertThatThrownBy(document(format, Content.EMPTY, Content.EMPTY)::read)
                    .hasMessageContaining("needs another release");
        }
    }

    @Test
    void refusesAMalformedSignatureAndOneThatTheKeyMadeForAnotherPurpose() throws GeneralSecurityException {
        KeyPair pair = KeyPairGenerator.getInstance(SigningKeys.ALGORITHM).generateKeyPair();
        Signature plain = Signature.getInstance(SigningKeys.ALGORITHM);
        plain.initSign(pair.getPrivate());
        plain.update("{}".getBytes(UTF_8));
        assertThat(SignedDeployment.sign("{}", pair.getPrivate()).isSignedBy(pair.getPublic()))
                .isTrue();
        assertThat(List.of("", "not Base64", Base64.getEncoder().encodeToString(plain.sign())))
                .noneMatch(signature -> new SignedDeployment("{}", signature).isSignedBy(pair.getPublic()));
    }

    @Test
    void refusesANameOrHashThatIsAPath() {
        requireRefusal(bundles(jar("../a", HASH, 1)), "invalid name, hash or size");
        requireRefusal(bundles(jar("a", "../" + HASH, 1)), "invalid name, hash or size");
        requireRefusal(Content.EMPTY.withEngine("../a"), "not the name of a storage engine");
        requireRefusal(configuration("../a", "v"), "neither a PID");
    }

    @Test
    void refusesToChangeTheRuntimeOrTheMembersFlags() {
        requireRefusal(bundles(jar("org.apache.felix.scr", HASH, 1)), "part of the OSGi runtime");
        requireRefusal(configuration("dev.quoin.member", "v"), "cannot be deployed");
        requireRefusal(configuration("dev.quoin.encryption", "v"), "cannot be deployed");
        requireRefusal(configuration("dev.quoin.endpoint~open", "v"), "cannot be deployed");
    }

    @Test
    void refusesWhatIsTooLargeOrAmbiguous() {
        requireRefusal(bundles(jar("a", HASH, Artifact.BYTES_MAX + 1)), "invalid name, hash or size");
        requireRefusal(configuration("a", "v".repeat(96 << 10)), "96 KiB");
        requireRefusal(bundles(jar("a", HASH, 1), jar("a", Sha256.of("b"), 1)), "two of the jars");
        requireRefusal(configuration("a", "one", "two"), "exactly one value");
    }

    /** A failed rollout runs the previous content, so the rules hold for both. */
    private static void requireRefusal(Content content, String reason) {
        assertThatThrownBy(document(Deployment.FORMAT, content, Content.EMPTY)::read)
                .hasMessageContaining(reason);
        assertThatThrownBy(document(Deployment.FORMAT, Content.EMPTY, content)::read)
                .hasMessageContaining(reason);
    }

    private static SignedDeployment document(int format, Content content, Content previous) {
        return new SignedDeployment(
                Json.write(new Deployment(format, Deployment.Purpose.APPLY, "c", 1, content, previous, "", List.of())),
                "");
    }

    private static Artifact jar(String name, String hash, long size) {
        return new Artifact(name, "1", hash, size, List.of());
    }

    private static Content bundles(Artifact... jars) {
        return Content.EMPTY.withBundles(List.of(jars));
    }

    private static Content configuration(String pid, String... values) {
        return new Content(
                List.of(), Map.of(pid, Map.of("key", new Setting(Setting.Kind.TEXT, List.of(values)))), List.of(), "");
    }
}
