package dev.quoin.deploy.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.util.Base64;

/**
 * A deployment with its Ed25519 signature, as it is stored under {@link Deployment#KEY}.
 *
 * @param document the exact JSON text that was signed
 * @param signature the signature in Base64
 */
public record SignedDeployment(String document, String signature) {
    public static final SignedDeployment NONE = new SignedDeployment("", "");
    private static final int CHARS_MAX = 512 << 10;
    /** Keeps a signature that the same key made for another purpose from being valid here. */
    private static final String CONTEXT = "quoin-deployment\n";

    public static SignedDeployment parse(String text) throws DeployException {
        if (text.length() > CHARS_MAX) {
            throw new DeployException("it is larger than " + (CHARS_MAX >> 10) + " KiB");
        }
        return Json.read(text, SignedDeployment.class);
    }

    /** Signs a document. The same key always gives the same signature for it. */
    public static SignedDeployment sign(String document, PrivateKey key) {
        try {
            Signature signer = Signature.getInstance(SigningKeys.ALGORITHM);
            signer.initSign(key);
            signer.update((CONTEXT + document).getBytes(UTF_8));
            return new SignedDeployment(document, Base64.getEncoder().encodeToString(signer.sign()));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM cannot sign with Ed25519", e);
        }
    }

    public boolean isSignedBy(PublicKey key) {
        try {
            Signature verifier = Signature.getInstance(SigningKeys.ALGORITHM);
            verifier.initVerify(key);
            verifier.update((CONTEXT + document).getBytes(UTF_8));
            return verifier.verify(Base64.getDecoder().decode(signature));
        } catch (GeneralSecurityException | IllegalArgumentException malformed) {
            return false;
        }
    }

    /** Parses and validates the document, without checking the signature. */
    public Deployment read() throws DeployException {
        if (equals(NONE)) {
            return Deployment.NONE;
        }
        Deployment deployment = Json.read(document, Deployment.class);
        if (deployment.format() != Deployment.FORMAT) {
            throw new DeployException(
                    "it has the format " + deployment.format() + ", which needs another release of Quoin");
        }
        deployment.content().validate();
        deployment.previous().validate();
        deployment.trial().validate();
        for (Content earlier : deployment.earlier()) {
            earlier.validate();
        }
        return deployment;
    }

    /** Returns the hash that identifies the document. */
    public String digest() {
        return Sha256.of(document);
    }
}
