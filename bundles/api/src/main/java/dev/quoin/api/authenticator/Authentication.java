package dev.quoin.api.authenticator;

import java.time.Instant;
import java.util.Objects;

/**
 * Credentials that an {@link Authenticator} has accepted.
 *
 * @param user the etcd user that the caller acts as
 * @param expires when the login ends, with the watches and the waiting locks and elections that it has begun
 */
public record Authentication(String user, Instant expires) {
    public Authentication {
        Objects.requireNonNull(user, "user");
        Objects.requireNonNull(expires, "expires");
    }
}
