package dev.quoin.gocompat.pem;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads certificates and private keys from PEM files. The JDK reads only PKCS #8 keys, so the other forms are wrapped. */
public final class Pem {
    private static final int BYTES_MAX = 16 << 20;
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]++)-----([A-Za-z0-9+/=\\s]++)-----END \\1-----");
    private static final Der RSA_ALGORITHM = hex("300d06092a864886f70d0101010500");
    private static final Der EC_KEY = hex("06072a8648ce3d0201");

    private Pem() {}

    /** At least one; a malformed one is an error. */
    public static List<X509Certificate> certificates(Path file) throws IOException {
        List<X509Certificate> certificates = certificates(file, true);
        if (certificates.isEmpty()) {
            throw new IOException("no PEM certificate in " + file);
        }
        return certificates;
    }

    /** Those that are well formed. */
    static List<X509Certificate> validCertificates(Path file) throws IOException {
        return certificates(file, false);
    }

    private static List<X509Certificate> certificates(Path file, boolean strict) throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (Matcher block = blocks(file); block.find(); ) {
            try {
                if (block.group(1).matches("(X509 )?CERTIFICATE")) {
                    certificates.add(Certificates.parse(der(block)));
                }
            } catch (CertificateException | IllegalArgumentException e) {
                if (strict) {
                    throw new IOException("invalid certificate in " + file + ": " + e.getMessage(), e);
                }
            }
        }
        return certificates;
    }

    /** The first key, in the form of PKCS #8, PKCS #1 or SEC 1. As in Go, the content tells which, and not the label. */
    public static PrivateKey privateKey(Path file) throws IOException {
        Matcher block = blocks(file);
        try {
            while (block.find()) {
                if (block.group(1).endsWith("PRIVATE KEY") && !block.group(1).startsWith("ENCRYPTED")) {
                    return decode(pkcs8(Der.of(der(block))));
                }
            }
        } catch (GeneralSecurityException | RuntimeException e) {
            throw new IOException("invalid private key in " + file, e);
        }
        throw new IOException("no unencrypted PEM private key in " + file);
    }

    private static Der pkcs8(Der key) throws InvalidKeySpecException {
        List<Der> fields = key.elements();
        int second = fields.size() < 2 ? 0 : fields.get(1).tag();
        if (second == Der.SEQUENCE) {
            return key;
        }
        Der algorithm = RSA_ALGORITHM;
        if (second != Der.INTEGER) {
            Der curve = fields.stream()
                    .filter(field -> field.tag() == Der.FIELD_0)
                    .findFirst()
                    .orElseThrow(() -> new InvalidKeySpecException("neither PKCS #8, PKCS #1 nor SEC 1"));
            algorithm = Der.sequence(List.of(EC_KEY, Der.of(curve.content())));
        }
        return Der.sequence(List.of(hex("020100"), algorithm, new Der(Der.OCTET_STRING, key.encoded())));
    }

    private static PrivateKey decode(Der pkcs8) throws GeneralSecurityException {
        InvalidKeySpecException failure = new InvalidKeySpecException("not an EC, RSA or EdDSA key");
        for (String algorithm : List.of("EC", "RSA", "EdDSA")) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8.encoded()));
            } catch (InvalidKeySpecException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    private static Matcher blocks(Path file) throws IOException {
        byte[] text;
        try (InputStream in = Files.newInputStream(file)) {
            text = in.readNBytes(BYTES_MAX + 1);
        } catch (NoSuchFileException e) {
            throw new IOException("open " + file + ": no such file or directory", e);
        } catch (AccessDeniedException e) {
            throw new IOException("open " + file + ": permission denied", e);
        } catch (IOException e) {
            throw new IOException("read " + file + ": " + e.getMessage(), e);
        }
        if (text.length > BYTES_MAX) {
            throw new IOException(file + " is larger than " + BYTES_MAX + " bytes");
        }
        return BLOCK.matcher(new String(text, ISO_8859_1));
    }

    private static byte[] der(Matcher block) {
        return Base64.getMimeDecoder().decode(block.group(2));
    }

    private static Der hex(String digits) {
        return Der.of(HexFormat.of().parseHex(digits));
    }
}
