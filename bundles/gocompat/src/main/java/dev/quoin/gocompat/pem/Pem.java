package dev.quoin.gocompat.pem;

import dev.quoin.os.SecretFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/** Reads certificates and private keys from PEM files.  */
public final class Pem {
    private static final int BYTES_MAX = 16 << 20;

    private Pem() {}

    /** At least one; a malformed one is an error. */
    public static List<X509Certificate> certificates(Path file) throws IOException {
        return certificates(read(file), file.toString());
    }

    /** As {@link #certificates(Path)}, for a text that error messages call {@code source}. */
    public static List<X509Certificate> certificates(byte[] pem, String source) throws IOException {
        List<X509Certificate> certificates = parse(pem, source, true);
        if (certificates.isEmpty()) {
            throw new IOException("no PEM certificate in " + source);
        }
        return certificates;
    }

    /** Those that are well formed. */
    static List<X509Certificate> validCertificates(Path file) throws IOException {
        return parse(read(file), file.toString(), false);
    }

    private static List<X509Certificate> parse(byte[] pem, String source, boolean strict) throws IOException {
        List<X509Certificate> certificates = new ArrayList<>();
        for (PemBlock block : PemBlock.all(pem)) {
            try {
                if (block.isCertificate()) {
                    certificates.add(Certificates.parse(block.der()));
                }
            } catch (CertificateException | IllegalArgumentException e) {
                if (strict) {
                    throw new IOException("invalid certificate in " + source + ": " + e.getMessage(), e);
                }
            }
        }
        return certificates;
    }

    /** The first key, in the form of PKCS #8, PKCS #1 or SEC 1. As in Go, the content tells which, and not the label. */
    public static PrivateKey privateKey(Path file) throws IOException {
        try {
            return PrivateKeys.first(PemBlock.all(read(file)))
                    .orElseThrow(() -> new IOException("no unencrypted PEM private key in " + file));
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException("invalid private key in " + file, e);
        }
    }

    /** A file's bytes, or an error in Go's words. */
    public static byte[] read(Path file) throws IOException {
        byte[] text;
        try {
            text = SecretFiles.read(file, BYTES_MAX + 1);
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
        return text;
    }
}
