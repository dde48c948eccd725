package dev.quoin.endpoint.tls;

import dev.quoin.gocompat.pem.PemBlock;
import dev.quoin.gocompat.x509.SelfSigned;
import dev.quoin.os.FileModes;
import dev.quoin.os.FileOperations;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The self-signed certificate for {@code --auto-tls}: {@code cert.pem}, and {@code key.pem} or {@code key.sealed}, in one directory. */
public final class AutoTls {
    private static final Logger LOG = LoggerFactory.getLogger(AutoTls.class);

    /** How often a running member calls {@link #in}. */
    public static final Duration CHECK_INTERVAL = Duration.ofMinutes(10);

    /** Short, because a client that trusts a copy of the certificate works until it is replaced. */
    private static final Duration RENEWAL_MARGIN = Duration.ofHours(1);

    private AutoTls() {}

    /**
     * Returns the files in a directory, after creating them for these hosts if either is missing or the certificate is about to expire.
     *
     * @throws TlsFilesException if they cannot be created
     */
    public static synchronized TlsFiles in(Path directory, List<String> hosts, int years, Instant now)
            throws TlsFilesException {
        Path certificate = directory.resolve("cert.pem").toAbsolutePath();
        Path key = directory.resolve("key.pem").toAbsolutePath();
        if (Files.exists(certificate) && Files.exists(key)) {
            renewIfDue(certificate, key, hosts, years, now);
            return TlsFiles.of(certificate, key);
        }
        try {
            Files.createDirectories(directory, FileModes.ownerOnlyDirectory(directory));
            SelfSigned.ecdsa(hosts, years, now).write(certificate, key);
            LOG.atInfo()
                    .addKeyValue("path", certificate)
                    .addKeyValue("hosts", hosts)
                    .addKeyValue("years", years)
                    .log("created a self-signed certificate");
            return TlsFiles.of(certificate, key);
        } catch (IOException | GeneralSecurityException e) {
            throw new TlsFilesException("cannot create a self-signed certificate in " + directory, e);
        }
    }

    /**
     * Does the same for an encrypted member, which writes no key in clear text. Its key is {@link SealedKey sealed}, so each process
     * makes a new pair. A pair in clear text stays in use until it is deleted, because clients may trust a copy of its certificate.
     */
    public static synchronized TlsFiles sealedIn(Path directory, List<String> hosts, int years, Instant now)
            throws TlsFilesException {
        Path certificate = directory.resolve("cert.pem").toAbsolutePath();
        Path clear = directory.resolve("key.pem").toAbsolutePath();
        Path key = directory.resolve("key.sealed").toAbsolutePath();
        if (Files.exists(certificate) && Files.exists(clear)) {
            return in(directory, hosts, years, now);
        }
        if (isUsable(certificate, key, now)) {
            return TlsFiles.of(certificate, key);
        }
        try {
            Files.createDirectories(directory, FileModes.ownerOnlyDirectory(directory));
            SelfSigned pair = SelfSigned.ecdsa(hosts, years, now);
            // A key without its certificate would be taken for that of the new one.
            Files.deleteIfExists(clear);
            replace(key, SealedKey.text(pair.key()));
            replace(certificate, PemBlock.text(List.of(pair.certificate())));
            LOG.atInfo()
                    .addKeyValue("path", certificate)
                    .addKeyValue("hosts", hosts)
                    .log("created a self-signed certificate that lasts until this process ends, because the data"
                            + " directory is encrypted");
            return TlsFiles.of(certificate, key);
        } catch (IOException | GeneralSecurityException e) {
            throw new TlsFilesException("cannot create a self-signed certificate in " + directory, e);
        }
    }

    /**
     * A failure leaves the old pair in use. The certificate is replaced last, so that a renewal that a crash has interrupted is still
     * due at the next start.
     */
    private static void renewIfDue(Path certificate, Path key, List<String> hosts, int years, Instant now) {
        try {
            List<X509Certificate> chain = PemFile.read(certificate).certificates();
            if (chain.size() != 1 || !isGenerated(chain.get(0)) || !isDue(chain.get(0), now)) {
                return;
            }
            Path nextCertificate = certificate.resolveSibling("cert.pem.next");
            Path nextKey = key.resolveSibling("key.pem.next");
            SelfSigned.ecdsa(hosts, years, now).write(nextCertificate, nextKey);
            FileOperations.syncFile(nextKey);
            FileOperations.syncFile(nextCertificate);
            FileOperations.rename(nextKey, key);
            FileOperations.rename(nextCertificate, certificate);
            LOG.atInfo().addKeyValue("path", certificate).log("renewed the self-signed certificate");
        } catch (IOException | GeneralSecurityException | TlsFilesException e) {
            LOG.atWarn()
                    .addKeyValue("path", certificate)
                    .addKeyValue("error", e.toString())
                    .log("cannot renew the self-signed certificate");
        }
    }

    private static boolean isUsable(Path certificate, Path key, Instant now) {
        try {
            return !isDue(Identity.read(certificate, key).chain().get(0), now);
        } catch (TlsFilesException missingOrOfAnotherProcess) {
            return false;
        }
    }

    private static boolean isDue(X509Certificate certificate, Instant now) {
        return !now.plus(RENEWAL_MARGIN).isBefore(certificate.getNotAfter().toInstant());
    }

    private static void replace(Path file, String text) throws IOException {
        FileOperations.rename(Files.writeString(file.resolveSibling(file.getFileName() + ".part"), text), file);
    }

    /** Whether Quoin or etcd made it. A person may have put another certificate in its place. */
    private static boolean isGenerated(X509Certificate certificate) {
        return certificate.getSubjectX500Principal().getName().equals("O=etcd")
                && certificate.getIssuerX500Principal().equals(certificate.getSubjectX500Principal());
    }
}
