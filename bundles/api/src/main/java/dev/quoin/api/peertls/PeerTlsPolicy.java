package dev.quoin.api.peertls;

import dev.quoin.api.endpoint.MemberUrl;
import dev.quoin.api.endpoint.PeerTls;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * {@link PeerTls} with the rules of {@code --peer-ca-key-file}. This service is thread-safe, and only {@link #engine} may block.
 */
@ProviderType
public interface PeerTlsPolicy extends PeerTls {

    /** How to connect to a peer URL whose scheme does not ask for TLS. An {@code https} URL always needs TLS. */
    enum Mode {
        /** In plain text: the member has no {@code --peer-ca-key-file}. */
        BY_SCHEME,
        /** With TLS, or in plain text if the answer is not TLS: some members may still lack the file. */
        PREFERRED,
        /** Only with TLS. */
        REQUIRED
    }

    /** Returns the mode for the next connection. */
    Mode mode();

    /**
     * Completes {@code end} as soon as an open connection is no longer allowed, which may be at once: plain text has
     * become forbidden, its certificate was revoked, or its CA was removed. The caller must then close the connection, and must itself complete
     * {@code end} when the connection closes for another reason.
     *
     * @param session null for a connection in plain text
     */
    void supervise(@Nullable SSLSession session, CompletableFuture<Void> end);

    /** Sets the URLs at which the others reach this member, whose hosts go into the certificate that it issues for itself. */
    void advertise(List<MemberUrl> ownUrls);

    /**
     * Reports the members that may still need plain text. An empty list turns {@link Mode#PREFERRED} into
     * {@link Mode#REQUIRED} for good, so call this only while the member serves, and so knows its cluster's members.
     *
     * @param peerUrls one URL of each such member
     */
    void reportPlainMembers(List<MemberUrl> peerUrls);
}
