package dev.quoin.client;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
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
final class Pem {
    private static final int BYTES_MAX = 16 << 20;
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----([A-Za-z0-9+/=\\s]+)-----END \\1-----");
    private static final int SEQUENCE = 0x30;
    private static final int OCTET_STRING = 0x04;
    private static final int CURVE = 0xa0;
    private static final String VERSION_0 = "020100";
    private static final String RSA_ALGORITHM = "06092a864886f70d0101010500";
    private static final String EC_ALGORITHM = "06072a8648ce3d0201";

    private Pem() {}

    static List<X509Certificate> certificates(Path file) throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        Matcher blocks = blocks(file);
        try {
            CertificateFactory factory = CertificateFactory.getInstance("X.509");
            while (blocks.find()) {
                if (blocks.group(1).equals("CERTIFICATE")) {
                    certificates.add(
                            (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(der(blocks))));
                }
            }
        } catch (CertificateException | IllegalArgumentException e) {
            throw new IOException("invalid certificate in " + file + ": " + e.getMessage(), e);
        }
        if (certificates.isEmpty()) {
            throw new IOException("no PEM certificate in " + file);
        }
        return certificates;
    }

    static PrivateKey privateKey(Path file) throws IOException {
        Matcher blocks = blocks(file);
        try {
            while (blocks.find()) {
                byte[] pkcs8 =
                        switch (blocks.group(1)) {
                            case "PRIVATE KEY" -> der(blocks);
                            case "RSA PRIVATE KEY" -> wrap(hex(RSA_ALGORITHM), der(blocks));
                            case "EC PRIVATE KEY" -> wrap(join(hex(EC_ALGORITHM), curve(der(blocks))), der(blocks));
                            default -> null;
                        };
                if (pkcs8 != null) {
                    return decode(pkcs8);
                }
            }
        } catch (GeneralSecurityException | RuntimeException e) {
            throw new IOException("invalid private key in " + file, e);
        }
        throw new IOException("no unencrypted PEM private key in " + file);
    }

    private static PrivateKey decode(byte[] pkcs8) throws GeneralSecurityException {
        InvalidKeySpecException failure = new InvalidKeySpecException("not an EC, RSA or EdDSA key");
        for (String algorithm : List.of("EC", "RSA", "EdDSA")) {
            try {
                return KeyFactory.getInstance(algorithm).generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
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

    /** The content of field [0] of a SEC 1 key. */
    private static byte[] curve(byte[] key) {
        ByteBuffer fields = ByteBuffer.wrap(content(ByteBuffer.wrap(key)));
        while (true) {
            int tag = fields.get(fields.position()) & 0xff;
            byte[] field = content(fields);
            if (tag == CURVE) {
                return field;
            }
        }
    }

    private static byte[] content(ByteBuffer in) {
        in.get();
        int length = in.get() & 0xff;
        if (length > 0x80) {
            length = length == 0x81 ? in.get() & 0xff : in.getShort() & 0xffff;
        }
        byte[] content = new byte[length];
        in.get(content);
        return content;
    }

    private static byte[] wrap(byte[] algorithm, byte[] key) {
        return value(SEQUENCE, join(hex(VERSION_0), join(value(SEQUENCE, algorithm), value(OCTET_STRING, key))));
    }

    private static byte[] value(int tag, byte[] content) {
        int length = content.length;
        String form = length < 0x80 ? "%02x%02x" : length < 0x100 ? "%02x81%02x" : "%02x82%04x";
        return join(hex(String.format(form, tag, length)), content);
    }

    private static byte[] join(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }
}
