package dev.quoin.gocompat.pem;

import dev.quoin.gocompat.asn1.Der;
import dev.quoin.gocompat.asn1.DerValue;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.List;
import java.util.Optional;

/** The three encodings of private keys that OpenSSL and Go write; the JDK reads only PKCS #8, so the others are wrapped. */
public final class PrivateKeys {
    private static final String EC = "1.2.840.10045.2.1";
    private static final String RSA = "1.2.840.113549.1.1.1";

    private PrivateKeys() {}

    /**
     * The first unencrypted key of a file.
     *
     * @throws IllegalArgumentException if its base64 or its ASN.1 is malformed
     */
    public static Optional<PrivateKey> first(List<PemBlock> blocks) throws GeneralSecurityException {
        byte[] curve = new byte[0];
        for (PemBlock block : blocks) {
            if (block.label().equals("EC PARAMETERS")) {
                curve = block.der();
            } else if (block.label().endsWith("PRIVATE KEY") && !block.isEncrypted()) {
                return Optional.of(read(block.der(), curve));
            }
        }
        return Optional.empty();
    }

    /**
     * Reads a key in DER by its structure, whatever the label of its block says, as Go does.
     *
     * @param curve the encoded identifier that is used where an EC key does not name its curve; may be empty
     * @throws IllegalArgumentException if its ASN.1 is malformed
     */
    public static PrivateKey read(byte[] key, byte[] curve) throws GeneralSecurityException {
        List<DerValue> fields = DerValue.of(key).elements();
        return switch (fields.size() < 2 ? 0 : fields.get(1).tag()) {
            case Der.SEQUENCE -> fromPkcs8(key);
            case Der.INTEGER -> fromPkcs8(pkcs8(Der.sequence(Der.identifier(RSA), Der.nullValue()), key));
            case Der.OCTET_STRING -> fromPkcs8(pkcs8(Der.sequence(Der.identifier(EC), curveOf(fields, curve)), key));
            default -> throw new InvalidKeySpecException("neither PKCS #8, PKCS #1 nor SEC 1");
        };
    }

    private static PrivateKey fromPkcs8(byte[] key) throws GeneralSecurityException {
        PKCS8EncodedKeySpec spec = new PKCS8EncodedKeySpec(key);
        InvalidKeySpecException refusal = new InvalidKeySpecException("neither EC, RSA nor EdDSA");
        for (String algorithm : new String[] {"EC", "RSA", "EdDSA"}) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(spec);
            } catch (InvalidKeySpecException e) {
                refusal.addSuppressed(e);
            }
        }
        throw refusal;
    }

    private static byte[] pkcs8(byte[] algorithm, byte[] key) {
        return Der.sequence(Der.integer(0), algorithm, Der.octets(key));
    }

    /** ECPrivateKey ::= SEQUENCE { version, privateKey, parameters [0] OPTIONAL, publicKey [1] OPTIONAL }. The JDK needs a named curve. */
    private static byte[] curveOf(List<DerValue> fields, byte[] otherwise) {
        return fields.stream()
                .filter(field -> field.tag() == Der.FIELD_0)
                .map(DerValue::content)
                .filter(curve -> curve.length > 0 && curve[0] == Der.OBJECT_IDENTIFIER)
                .findFirst()
                .orElse(otherwise);
    }
}
