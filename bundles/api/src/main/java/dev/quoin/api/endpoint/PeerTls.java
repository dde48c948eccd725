package dev.quoin.api.endpoint;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Provides TLS for connections to other members' peer ports. The peer TLS flags set this member's certificate, the
 * trusted authorities, and the names that a peer's certificate must have. This service is thread-safe. Only
 * {@link #engine} may block, because it reloads files that have changed.
 */
@ProviderType
public interface PeerTls {

    /**
     * How to connect to a peer URL whose scheme does not ask for TLS. An {@code https} URL always needs TLS.
     *
     * @since 2.0
     */
    enum Mode {
        /** In plain text: the member has no {@code --peer-ca-key-file}. */
        BY_SCHEME,
        /** With TLS, or in plain text if the answer is not TLS: some members may still lack the file. */
        PREFERRED,
        /** Only with TLS. */
        REQUIRED
    }

    /**
     * Creates a client-mode engine for one connection, which verifies the peer's certificate.
     *
     * @throws IOException if the files cannot be used
     */
    SSLEngine engine(String host, int port) throws IOException;

    /**
     * Returns the mode for the next connection.
     *
     * @since 2.0
     */
    Mode mode();

    /**
     * Completes {@code end} as soon as an open connection is no longer allowed, which may be at once: plain text has
     * become forbidden, or its CA was removed. The caller must then close the connection, and must itself complete
     * {@code end} when the connection closes for another reason.
     *
     * @param session null for a connection in plain text
     * @since 2.0
     */
    void supervise(@Nullable SSLSession session, CompletableFuture<Void> end);

    /**
     * Sets the URLs at which the others reach this member, whose hosts go into the certificate that it issues for itself.
     *
     * @since 2.0
     */
    void advertise(List<MemberUrl> ownUrls);

    /**
     * Reports the members that may still need plain text. An empty list turns {@link Mode#PREFERRED} into
     * {@link Mode#REQUIRED} for good, so call this only while the member serves, and so knows its cluster's members.
     *
     * @param peerUrls one URL of each such member
     * @since 2.0
     */
    void reportPlainMembers(List<MemberUrl> peerUrls);
}
