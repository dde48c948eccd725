package dev.quoin.api.authenticator;

import java.time.Instant;
import java.util.Objects;

/**
 * Credentials that an {@link Authenticator} has accepted.
 *
 * @param user the etcd user that the caller acts as. The member refuses one that has a password, unless there is a subject
 * @param expires when the login expires; the caller's watches and its waiting lock and election calls end then too
 * @param subject who the caller is, if several callers share the user, and otherwise the empty string. The audit log
 *     records up to 1,024 characters of it. Give one only if your settings name the user, and not the credentials.
 */
public record Authentication(String user, Instant expires, String subject) {
    /** Creates the result of a successful check. No argument may be null. */
    public Authentication {
        Objects.requireNonNull(user, "user");
        Objects.requireNonNull(expires, "expires");
        Objects.requireNonNull(subject, "subject");
    }

    /** Creates the result for a caller that has an etcd user of its own. */
    public Authentication(String user, Instant expires) {
        this(user, expires, "");
    }
}
