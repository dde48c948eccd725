package dev.quoin.client;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/** A condition on the client's own certificate that also holds after the certificate is rotated. */
@FunctionalInterface
public interface CertificateCheck {
    /** Throws, with the reason, if the certificate must not be presented. Called for each handshake. */
    void check(X509Certificate certificate) throws IOException;

    /**
     * As {@link ClientTls#fromFiles}, but fails if the certificate does not pass this check. If a later one does not pass, the
     * previous one stays in use.
     */
    default ClientTls tlsFromFiles(
            @Nullable Path caFile, @Nullable Path certFile, @Nullable Path keyFile, boolean skipVerify)
            throws IOException {
        return ClientTls.fromFiles(caFile, certFile, keyFile, skipVerify, this);
    }
}
