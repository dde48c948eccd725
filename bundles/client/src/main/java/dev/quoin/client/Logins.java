package dev.quoin.client;

import java.util.concurrent.CompletableFuture;

/**
 * The OSGi service through which a bundle calls the member of its framework on behalf of the bundle's own users, for
 * example those of another protocol. Each request passes the member's permissions, filters and audit log as that user.
 * Thread-safe.
 *
 * <p>The service is registered when the member first serves. It and its clients keep working across an update of
 * {@code v3} and a restart of the member inside its process. A client is cheap enough for each connection, and the
 * caller must close it.
 */
public interface Logins {

    /**
     * Returns a client for a user who has given no password. The member takes the common name for the user's name only
     * if it runs with {@code --client-cert-auth}. Otherwise the client is anonymous, and its requests are refused while
     * authentication is enabled.
     *
     * @param commonName the common name of the user's certificate as the service {@code ServerTls} has verified it, or
     *     the empty string. The member believes it, so never pass a name that the user has merely claimed.
     */
    Client withCertificate(String commonName);

    /**
     * Logs a user in, and completes with a client that logs in again whenever its token has expired. The future fails
     * with the member's error if the password is wrong. While authentication is disabled, every login succeeds.
     *
     * @param password the user's password, or a token that an authenticator accepts
     */
    CompletableFuture<Client> withPassword(String user, String password);
}
