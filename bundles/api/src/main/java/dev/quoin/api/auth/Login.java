package dev.quoin.api.auth;

/**
 * The result of a successful password check. The member completes the login with an {@code authenticate} log entry.
 *
 * @param revision the auth revision at which the password was checked
 * @param tokenPrefix the random part of a simple token, for the log entry
 * @param signedToken the JWT for the client; empty where simple tokens are used
 */
public record Login(long revision, String tokenPrefix, String signedToken) {
    /** Returns a description that contains no part of a token. */
    @Override
    public String toString() {
        return "Login[revision=" + revision + "]";
    }
}
