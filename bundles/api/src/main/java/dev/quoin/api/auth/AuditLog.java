package dev.quoin.api.auth;

import org.osgi.annotation.versioning.ConsumerType;

/** Records who changed what, and whose requests were refused. It is thread-safe and never blocks. */
@ConsumerType
public interface AuditLog {
    /**
     * Adds a record, which is written in the background. It is dropped if too many records are waiting to be written.
     *
     * @param user the caller, or the empty string where none was identified
     * @param action the name of the RPC, such as {@code Put}
     * @param target the keys, lease, member, user or role concerned; never a value, a password or a token
     * @param error the error returned to the caller, or the empty string
     */
    void add(String user, String action, String target, String error);

    /**
     * Adds a record that also names the subject: the caller that an authenticator has mapped to the user, or the empty
     * string. The default implementation leaves the subject out.
     */
    default void add(String user, String subject, String action, String target, String error) {
        add(user, action, target, error);
    }
}
