package dev.quoin.auth;

import dev.quoin.gocompat.asn1.Der;
import dev.quoin.gocompat.pem.Certificates;
import dev.quoin.gocompat.pem.PemBlock;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;

/** Reads the key files that etcd reads: PKCS #1, SEC 1 and PKCS #8 private keys, public keys, and certificates. */
final class PemKeys {

    private final String algorithm;

    /** The DER AlgorithmIdentifier that the older formats lack and the JDK needs. */
    private final byte[] identifier;

    PemKeys(String method) {
        algorithm = method.equals("EdDSA") ? "Ed25519" : method.startsWith("ES") ? "EC" : "RSA";
        identifier = HexFormat.of()
                .parseHex(
                        switch (method) {
                            case "ES256" -> "301306072a8648ce3d020106082a8648ce3d030107";
                            case "ES384" -> "301006072a8648ce3d020106052b81040022";
                            case "ES512" -> "301006072a8648ce3d020106052b81040023";
                            default -> "300d06092a864886f70d0101010500";
                        });
    }

    /** As in etcd, the content tells the form of a key, and the label does not. */
    PrivateKey privateKey(byte[] file) throws GeneralSecurityException {
        byte[] der = find(file, "priv-key", label -> !label.matches(".*(PUBLIC KEY|CERTIFICATE)"));
        KeyFactory keys = KeyFactory.getInstance(algorithm);
        try {
            return keys.generatePrivate(new PKCS8EncodedKeySpec(der));
        } catch (InvalidKeySpecException notPkcs8) {
            return keys.generatePrivate(
                    new PKCS8EncodedKeySpec(Der.sequence(Der.integer(0), identifier, Der.octets(der))));
        }
    }

    PublicKey publicKey(byte[] file) throws GeneralSecurityException {
        byte[] der = find(file, "pub-key", label -> !label.endsWith("PRIVATE KEY"));
        KeyFactory keys = KeyFactory.getInstance(algorithm);
        for (byte[] form : List.of(der, Der.sequence(identifier, Der.bits(0, der)))) {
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
