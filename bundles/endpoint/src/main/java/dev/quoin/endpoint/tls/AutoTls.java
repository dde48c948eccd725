package dev.quoin.endpoint.tls;

import dev.quoin.gocompat.os.FileModes;
import dev.quoin.gocompat.x509.SelfSigned;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The self-signed certificate for {@code --auto-tls}: {@code cert.pem} and {@code key.pem} in one directory. */
public final class AutoTls {
    private static final Logger LOG = LoggerFactory.getLogger(AutoTls.class);

    private AutoTls() {}

    /**
     * Returns the files in a directory, after creating them for these hosts if either is missing.
     *
     * @throws TlsFilesException if they cannot be created
     */
    public static synchronized TlsFiles in(Path directory, List<String> hosts, int years, Instant now)
            throws TlsFilesException {
        Path certificate = directory.resolve("cert.pem").toAbsolutePath();
        Path key = directory.resolve("key.pem").toAbsolutePath();
        if (Files.exists(certificate) && Files.exists(key)) {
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
}
