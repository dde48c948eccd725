package dev.quoin.api.auth;

/**
 * A password that was found correct. It becomes a token through an {@code authenticate} log entry.
 *
 * @param revision the auth revision at which it was correct
 * @param tokenPrefix the random part of a simple token, for the log entry
 * @param signedToken the JWT for the client; empty where simple tokens are used
 */
public record Login(long revision, String tokenPrefix, String signedToken) {
    /** Leaves the secrets out. */
    @Override
    public String toString() {
        return "Login[revision=" + revision + "]";
    }
}
