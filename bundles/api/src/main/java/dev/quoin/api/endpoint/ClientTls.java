package dev.quoin.api.endpoint;

import java.io.IOException;
import javax.net.ssl.SSLContext;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Provides TLS for connections to other members' client ports. It presents this member's {@code --cert-file} and trusts
 * its {@code --trusted-ca-file}; with {@code --auto-tls} it trusts any certificate. It is thread-safe, and may block to
 * read files.
 */
@ProviderType
public interface ClientTls {

    /**
     * Returns the TLS context, which is cached until a file or a setting changes. Its engines verify the server's
     * certificate against their peer host name.
     *
     * @throws IOException if the files cannot be used
     */
    SSLContext context() throws IOException;
}
