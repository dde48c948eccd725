package dev.quoin.auth;

import dev.quoin.gocompat.asn1.Der;
import dev.quoin.gocompat.pem.Certificates;
import dev.quoin.gocompat.pem.PemBlock;
import dev.quoin.gocompat.pem.PrivateKeys;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.List;
import java.util.function.Predicate;

/** Reads the key files that etcd reads: PKCS #1, SEC 1 and PKCS #8 private keys, public keys, and certificates. */
final class PemKeys {
    /** The DER AlgorithmIdentifier that a PKCS #1 public key lacks and the JDK needs. */
    private static final byte[] RSA = Der.sequence(Der.identifier("1.2.840.113549.1.1.1"), Der.nullValue());

    private final String algorithm;

    /** For a SEC 1 key that does not name its curve. */
    private final byte[] curve;

    PemKeys(String method) {
        algorithm = method.equals("EdDSA") ? "Ed25519" : method.startsWith("ES") ? "EC" : "RSA";
        curve = switch (method) {
            case "ES256" -> Der.identifier("1.2.840.10045.3.1.7");
            case "ES384" -> Der.identifier("1.3.132.0.34");
            case "ES512" -> Der.identifier("1.3.132.0.35");
            default -> new byte[0];
        };
    }

    /** As in etcd, the content tells the form of a key, and the label does not. */
    PrivateKey privateKey(byte[] file) throws GeneralSecurityException {
        byte[] der = find(file, "priv-key", label -> !label.matches(".*(PUBLIC KEY|CERTIFICATE)"));
        try {
            // Refuses a key of another algorithm.
            return KeyFactory.getInstance(algorithm)
                    .generatePrivate(
                            new PKCS8EncodedKeySpec(PrivateKeys.read(der, curve).getEncoded()));
        } catch (IllegalArgumentException | InvalidKeySpecException e) {
            throw new InvalidKeyException("priv-key is not a private key for " + algorithm, e);
        }
    }

    PublicKey publicKey(byte[] file) throws GeneralSecurityException {
        byte[] der = find(file, "pub-key", label -> !label.endsWith("PRIVATE KEY"));
        KeyFactory keys = KeyFactory.getInstance(algorithm);
        for (byte[] form : List.of(der, Der.sequence(RSA, Der.bits(0, der)))) {
            try {
                return keys.generatePublic(new X509EncodedKeySpec(form));
            } catch (InvalidKeySpecException otherForm) {
                // PKIX, then PKCS #1, then a certificate.
            }
        }
        try {
            return keys.generatePublic(new X509EncodedKeySpec(
                    Certificates.parse(der).getPublicKey().getEncoded()));
        } catch (CertificateException e) {
            throw new InvalidKeyException("pub-key is neither a public key for " + algorithm + " nor a certificate", e);
        }
    }

    private static byte[] find(byte[] file, String option, Predicate<String> labels) throws InvalidKeyException {
        for (PemBlock block : PemBlock.all(file)) {
            if (labels.test(block.label()) && !block.label().endsWith("PARAMETERS") && !block.isEncrypted()) {
                try {
                    return block.der();
                } catch (IllegalArgumentException e) {
                    throw new InvalidKeyException(option + " is not valid base64", e);
                }
            }
        }
        throw new InvalidKeyException(option + " has no unencrypted PEM block with such a key");
    }
}
