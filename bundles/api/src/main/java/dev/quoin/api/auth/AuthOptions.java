package dev.quoin.api.auth;

/**
 * The authentication flags of a member.
 *
 * @param token {@code --auth-token}: {@code simple}, or {@code jwt} with its options
 * @param tokenTtlSeconds {@code --auth-token-ttl}: how long an unused simple token is valid
 * @param bcryptCost {@code --bcrypt-cost}: the cost factor with which new passwords are hashed
 * @param clientCertAuth {@code --client-cert-auth}: whether a client certificate's common name counts as a user name
 * @param auditLog {@code --auth-audit-log}: a file, or the empty string for no audit log
 */
public record AuthOptions(
        String token, long tokenTtlSeconds, long bcryptCost, boolean clientCertAuth, String auditLog) {
    /** etcd's defaults. */
    public static final AuthOptions DEFAULTS = new AuthOptions("simple", 300, 10, false, "");
}
