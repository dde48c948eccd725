package dev.quoin.api.endpoint;

import java.io.IOException;
import javax.net.ssl.SSLContext;
import org.osgi.annotation.versioning.ProviderType;

/**
 * TLS for connections to other members' client ports. It presents this member's {@code --cert-file} and trusts its {@code
 * --trusted-ca-file}; with {@code --auto-tls} it trusts any certificate. Any thread; reads files.
 */
@ProviderType
public interface ClientTls {

    /**
     * The same context until a file or a setting changes. Its engines check the certificate against their peer host.
     *
     * @throws IOException if the files cannot be used
     */
    SSLContext context() throws IOException;
}
