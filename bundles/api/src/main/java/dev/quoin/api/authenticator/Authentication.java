package dev.quoin.api.authenticator;

import java.time.Instant;
import java.util.Objects;

/**
 * Credentials that an {@link Authenticator} has accepted.
 *
 * @param user the etcd user that the caller acts as
 * @param expires when the login expires; the caller's watches and its waiting lock and election calls end then too
 */
public record Authentication(String user, Instant expires) {
    /** Creates the result of a successful check. Neither argument may be null. */
    public Authentication {
        Objects.requireNonNull(user, "user");
        Objects.requireNonNull(expires, "expires");
    }
}
