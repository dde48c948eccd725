package dev.quoin.auth;

import dev.quoin.gocompat.pem.Certificates;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the key files that etcd reads: PKCS #1, SEC 1 and PKCS #8 private keys, public keys, and certificates. */
final class PemKeys {
    /** The content stops at the next five dashes, so a block without an end is not searched to the end of the file. */
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]++)-----((?:[^-]++|-(?!----))*+)-----END ");

    private static final int SEQUENCE = 0x30;
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;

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
            return keys.generatePrivate(new PKCS8EncodedKeySpec(
                    element(SEQUENCE, new byte[] {2, 1, 0}, identifier, element(OCTET_STRING, der))));
        }
    }

    PublicKey publicKey(byte[] file) throws GeneralSecurityException {
        byte[] der = find(file, "pub-key", label -> !label.endsWith("PRIVATE KEY"));
        KeyFactory keys = KeyFactory.getInstance(algorithm);
        for (byte[] form : List.of(der, element(SEQUENCE, identifier, element(BIT_STRING, new byte[1], der)))) {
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
        Matcher block = BLOCK.matcher(new String(file, StandardCharsets.ISO_8859_1));
        while (block.find()) {
            if (labels.test(block.group(1))
                    && !block.group(1).endsWith("PARAMETERS")
                    && !block.group().contains("ENCRYPTED")) {
                try {
                    return Base64.getMimeDecoder().decode(block.group(2));
                } catch (IllegalArgumentException e) {
                    throw new InvalidKeyException(option + " is not valid base64", e);
                }
            }
        }
        throw new InvalidKeyException(option + " has no unencrypted PEM block with such a key");
    }

    private static byte[] element(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        int length = content.size();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        if (length < 0x80) {
            out.write(length);
        } else {
            int bytes = (Integer.SIZE - Integer.numberOfLeadingZeros(length) + 7) / 8;
            out.write(0x80 | bytes);
            for (int i = bytes - 1; i >= 0; i--) {
                out.write(length >>> (8 * i));
            }
        }
        out.writeBytes(content.toByteArray());
        return out.toByteArray();
    }
}
