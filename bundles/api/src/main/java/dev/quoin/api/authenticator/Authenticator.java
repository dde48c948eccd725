package dev.quoin.api.authenticator;

import java.io.IOException;
import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Maps a bearer token, or a name and password, to an existing etcd user. Implement either method or both, and register
 * the object as an OSGi service.
 *
 * <p>If etcd's built-in authentication does not recognize a client's credentials, the member that the client called
 * asks its authenticators in descending order of {@code service.ranking}, until one accepts them. The member refuses a
 * user that does not exist, and refuses a user with the root role unless {@code --authenticator-allow-root} is set.
 * Authenticators never run when a log entry is applied. A login is valid only while the authenticator that accepted it
 * is registered.
 *
 * <p>The methods are called concurrently, on threads dedicated to this authenticator, and may block. If a call throws
 * or takes more than five seconds, the client gets {@code UNAVAILABLE} unless another authenticator accepts the
 * credentials. The member logs the class and the origin of an exception, but not its message, which could quote the
 * credentials.
 */
@ConsumerType
public interface Authenticator {
    /**
     * Checks a token that came with a request, or as the password of a login. It has at most 16,384 printable ASCII
     * characters and no spaces. Each member that the client calls asks for itself, and asks again every minute while
     * the token is in use.
     *
     * @return the user and the expiry of the login, or empty if this authenticator does not accept the token
     * @throws IOException if the token cannot be checked now
     */
    default Optional<Authentication> checkToken(String token) throws IOException {
        return Optional.empty();
    }

    /**
     * Checks the name and password of a login, after {@link #checkToken} has declined the password. The client gets a
     * random token, which is valid until the login expires on each member that has an authenticator of this class.
     *
     * @return the user and the expiry of the login, or empty if this authenticator does not accept the credentials
     * @throws IOException if the password cannot be checked now
     */
    default Optional<Authentication> checkPassword(String name, String password) throws IOException {
        return Optional.empty();
    }
}
