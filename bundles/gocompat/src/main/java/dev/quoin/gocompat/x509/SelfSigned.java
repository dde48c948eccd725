package dev.quoin.gocompat.x509;

import dev.quoin.gocompat.pem.PemBlock;
import dev.quoin.os.FileModes;
import dev.quoin.os.FileOperations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/** A new key and its self-signed certificate, for servers and clients, as etcd's {@code --auto-tls} makes them. */
public record SelfSigned(PrivateKey key, X509Certificate certificate) {
    private static final int DAYS_A_YEAR = 365;

    /** With a key on the curve P-256, for these hosts and so many years. */
    public static SelfSigned ecdsa(List<String> hosts, int years, Instant from) throws GeneralSecurityException {
        return create("O=etcd", Signer.newKeys("EC", 256), hosts, years, from);
    }

    /** With an RSA key of 2048 bits. */
    public static SelfSigned rsa(List<String> hosts, int years, Instant from) throws GeneralSecurityException {
        return create("O=etcd", Signer.newKeys("RSA", 2048), hosts, years, from);
    }

    static SelfSigned create(String subject, KeyPair pair, List<String> hosts, int years, Instant from)
            throws GeneralSecurityException {
        X500Principal name = new X500Principal(subject);
        Instant until = from.plus((long) years * DAYS_A_YEAR, ChronoUnit.DAYS);
        return new SelfSigned(
                pair.getPrivate(),
                Signer.of(name, pair).sign(new Signer.Subject(name, pair.getPublic(), hosts, true), from, until));
    }

    /** Writes both as PEM. Only the owner can read the key, and the certificate appears last, whole or not at all. */
    public void write(Path certificateFile, Path keyFile) throws IOException, GeneralSecurityException {
        Files.deleteIfExists(keyFile);
        Files.createFile(keyFile, FileModes.ownerOnlyFile(keyFile));
        Files.writeString(keyFile, PemBlock.text(key));
        Path part = certificateFile.resolveSibling(certificateFile.getFileName() + ".part");
        Files.writeString(part, PemBlock.text(List.of(certificate)));
        FileOperations.rename(part, certificateFile);
    }
}
