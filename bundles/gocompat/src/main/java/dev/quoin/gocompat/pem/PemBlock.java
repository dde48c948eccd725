package dev.quoin.gocompat.pem;

import dev.quoin.os.Text;
import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;

/** A block of a PEM file (RFC 7468). */
public record PemBlock(String label, String base64) {
    private static final Pattern BLOCK =
            Pattern.compile("-----BEGIN ([A-Z0-9 ]++)-----([A-Za-z0-9+/=\\s]++)-----END \\1-----");

    private static final Pattern BEGINNING = Pattern.compile("-----BEGIN ");

    /** Ignores the text around the blocks, and blocks with headers, as OpenSSL's older encrypted keys have. Takes linear time. */
    public static List<PemBlock> all(byte[] file) {
        return BLOCK.matcher(Text.ofPem(file))
                .results()
                .map(block -> new PemBlock(block.group(1), block.group(2)))
                .toList();
    }

    /**
     * Returns whether {@link #all} leaves out no block that the file begins, such as one that is cut short, or that was appended in
     * another encoding.
     */
    public static boolean areAllReadable(byte[] file) {
        // Without its zeros, ASCII in UTF-16 is ASCII.
        String ascii = new String(file, StandardCharsets.ISO_8859_1).replace("\0", "");
        return BEGINNING.matcher(ascii).results().count() == all(file).size();
    }

    /** The PEM text of a private key, in PKCS #8. */
    public static String text(PrivateKey key) {
        return text("PRIVATE KEY", key.getEncoded());
    }

    /** The PEM text of certificates. */
    public static String text(List<X509Certificate> certificates) throws CertificateEncodingException {
        StringBuilder text = new StringBuilder();
        for (X509Certificate certificate : certificates) {
            text.append(text("CERTIFICATE", certificate.getEncoded()));
        }
        return text.toString();
    }

    private static String text(String label, byte[] content) {
        String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return "-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n";
    }

    /** Throws {@link IllegalArgumentException} if the base64 is malformed. */
    public byte[] der() {
        return Base64.getMimeDecoder().decode(base64);
    }

    public boolean isCertificate() {
        return label.equals("CERTIFICATE") || label.equals("X509 CERTIFICATE");
    }

    public boolean isEncrypted() {
        return label.startsWith("ENCRYPTED");
    }

    /** Without the content, which may be a key. */
    @Override
    public String toString() {
        return label;
    }
}
