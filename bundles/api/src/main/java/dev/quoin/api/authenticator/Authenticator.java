package dev.quoin.api.authenticator;

import java.io.IOException;
import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * Turns a bearer token, or a name and password, into the name of an existing etcd user. Implement either method or both.
 *
 * <p>The member that the client called asks its authenticators about credentials that etcd's own do not match, in the order of their
 * {@code service.ranking}, the highest first, until one accepts. It refuses a user that does not exist, and one with the root role
 * unless {@code --authenticator-allow-root} is set. Authenticators never run when an entry is applied. What one has accepted is valid
 * only while its service is registered.
 *
 * <p>The methods are called on threads that are this authenticator's alone, several at a time, and may block. A call that throws or
 * takes more than five seconds accepts nothing: the client gets {@code UNAVAILABLE} unless another authenticator accepts. The member
 * logs the class and the origin of an exception, but not its message, which could quote the credentials.
 */
@ConsumerType
public interface Authenticator {
    /**
     * Checks a token that came with a request, or as the password of a login. It has at most 16,384 printable ASCII characters and no
     * spaces. Each member that the client calls asks for itself, and asks again every minute while the token is in use.
     *
     * @return empty to decline
     * @throws IOException if the token cannot be checked now
     */
    default Optional<Authentication> checkToken(String token) throws IOException {
        return Optional.empty();
    }

    /**
     * Checks the name and password of a login, after {@link #checkToken} has declined the password. The client gets a random token,
     * which is valid until the login expires on each member that has an authenticator of this class.
     *
     * @return empty to decline
     * @throws IOException if the password cannot be checked now
     */
    default Optional<Authentication> checkPassword(String name, String password) throws IOException {
        return Optional.empty();
    }
}
