package dev.quoin.api.endpoint;

import java.io.IOException;
import javax.net.ssl.SSLEngine;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Provides TLS for connections to other members' peer ports. The peer TLS flags set this member's certificate, the
 * trusted authorities, and the names that a peer's certificate must have. This service is thread-safe. It may block,
 * because it reloads files that have changed.
 */
@ProviderType
public interface PeerTls {

    /**
     * Creates a client-mode engine for one connection, which verifies the peer's certificate against the host.
     *
     * @throws IOException if the files cannot be used
     */
    SSLEngine engine(String host, int port) throws IOException;
}
