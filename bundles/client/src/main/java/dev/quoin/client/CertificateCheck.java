package dev.quoin.client;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * A callback with which an application can reject the certificate that its own client presents to servers. Implement
 * {@link #check}, and pass the result of {@link #tlsFromFiles} to {@link ClientBuilder#tls(ClientTls)}.
 */
@FunctionalInterface
public interface CertificateCheck {
    /**
     * Checks the certificate that the client is about to present. It is called for each TLS handshake.
     *
     * @throws IOException with the reason, if the certificate must not be presented
     */
    void check(X509Certificate certificate) throws IOException;

    /**
     * Reads TLS settings as {@link ClientTls#fromFiles} does, and applies this check to the client's certificate. If a
     * rotated certificate fails the check, the previous one stays in use.
     *
     * @throws IOException if a file cannot be used, or the initial certificate fails the check
     */
    default ClientTls tlsFromFiles(
            @Nullable Path caFile, @Nullable Path certFile, @Nullable Path keyFile, boolean skipVerify)
            throws IOException {
        return ClientTls.fromFiles(caFile, certFile, keyFile, skipVerify, this);
    }
}
