package dev.quoin.api.endpoint;

import java.io.IOException;
import java.net.Socket;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Provides the TLS of the member's client port to a bundle that listens on a port of its own. The same flags set the
 * certificate, the TLS versions and cipher suites, the trusted authorities, the revocation list and the allowed names.
 * Each new connection uses the current files. This service is thread-safe, and may block to read them.
 *
 * <p>With blocking sockets, call {@link #accept}. With an event loop, call {@link #engine} and then {@link #verify}.
 *
 * <p>The service is away while the bundle {@code endpoint} is updated, but established connections do not need it. To
 * keep them, use a dynamic and optional reference, and close new connections while it is unbound.
 */
@ProviderType
public interface ServerTls {

    /**
     * A connection whose client has passed the member's checks.
     *
     * @param socket the socket to read and write
     * @param commonName the common name of the client's verified certificate, or the empty string
     */
    record Accepted(Socket socket, String commonName) {}

    /**
     * Performs the handshake on an accepted socket, and verifies the client. If the member has no certificate for its
     * clients, it returns the same socket, without TLS. The caller limits the handshake's time, by closing the socket.
     *
     * @throws IOException if the client is refused, or the member's files cannot be used. The socket is then closed.
     */
    Accepted accept(Socket socket) throws IOException;

    /**
     * Creates a server-mode engine for one connection, or none if the member has no certificate for its clients. After
     * the handshake, the caller must call {@link #verify} before it serves the client.
     *
     * @throws IOException if the member's files cannot be used
     */
    Optional<SSLEngine> engine() throws IOException;

    /**
     * Checks the client of a completed handshake against the revocation list, the authorities and the allowed names. A
     * handshake does not read that list, and checks nothing if it resumes a session.
     *
     * @return the common name of the client's certificate, or the empty string if the member asks for no certificate
     * @throws IOException if the client is refused, or the member's files cannot be used. Close the connection then.
     */
    String verify(SSLSession session) throws IOException;
}
