package dev.quoin.client;

import dev.quoin.client.tls.ClientContexts;
import dev.quoin.client.tls.FileIdentity;
import dev.quoin.gocompat.pem.Pem;
import dev.quoin.gocompat.pem.SystemAuthorities;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/** TLS settings of a client, from the PEM files that {@code etcdctl} takes. */
public final class ClientTls {
    private final SSLContext context;
    private final @Nullable String serverName;

    private ClientTls(SSLContext context, @Nullable String serverName) {
        this.context = context;
        this.serverName = serverName;
    }

    /**
     * Trusts the authorities of the JVM and of the system, and those in {@code SSL_CERT_FILE} and {@code SSL_CERT_DIR}. Presents
     * no certificate, unless {@code javax.net.ssl.keyStore} is set: then it is the JVM's default context.
     */
    public static ClientTls system() {
        try {
            return System.getProperty("javax.net.ssl.keyStore") == null
                    ? fromFiles(null, null, null, false)
                    : of(SSLContext.getDefault());
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("the JVM has no default TLS context", e);
        }
    }

    /** Returns settings that use the trusted authorities and keys of an existing TLS context. */
    public static ClientTls of(SSLContext context) {
        return new ClientTls(context, null);
    }

    /**
     * Reads PEM files. The certificate and key are read again for each new connection, so they can be rotated.
     *
     * @param caFile the authorities to trust, or null for those of {@link #system}
     * @param certFile the client's certificate chain, or null for none
     * @param keyFile its private key in PKCS #8, PKCS #1 or SEC 1 form, or null for none
     * @param skipVerify whether to accept any server certificate
     * @throws IOException with a message that names the file at fault
     */
    public static ClientTls fromFiles(
            @Nullable Path caFile, @Nullable Path certFile, @Nullable Path keyFile, boolean skipVerify)
            throws IOException {
        return fromFiles(caFile, certFile, keyFile, skipVerify, certificate -> {});
    }

    static ClientTls fromFiles(
            @Nullable Path caFile,
            @Nullable Path certFile,
            @Nullable Path keyFile,
            boolean skipVerify,
            CertificateCheck check)
            throws IOException {
        if ((certFile == null) != (keyFile == null)) {
            throw new IOException("KeyFile and CertFile must both be present[key: " + Objects.toString(keyFile, "")
                    + ", cert: " + Objects.toString(certFile, "") + "]");
        }
        FileIdentity identity =
                certFile == null || keyFile == null ? null : new FileIdentity(certFile, keyFile, check::check);
        if (skipVerify) {
            return of(ClientContexts.of(identity, null));
        }
        try {
            return of(ClientContexts.of(
                    identity, caFile == null ? SystemAuthorities.of(System.getenv()) : Pem.certificates(caFile)));
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot set up TLS: " + e.getMessage(), e);
        }
    }

    /**
     * Returns a copy of these settings that verifies server certificates against the given name instead of the
     * endpoint's host.
     */
    public ClientTls withServerName(String name) {
        return new ClientTls(context, name);
    }

    /**
     * Returns the name set by {@link #withServerName}, or empty if certificates are verified against the endpoint's
     * host.
     */
    public Optional<String> serverName() {
        return Optional.ofNullable(serverName);
    }

    /** Returns the TLS context, which an HTTPS client can use too. */
    public SSLContext sslContext() {
        return context;
    }
}
