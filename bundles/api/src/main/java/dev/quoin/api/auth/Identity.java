package dev.quoin.api.auth;

/**
 * An authenticated caller, as the header of a log entry records it.
 *
 * @param user the user name
 * @param revision the auth revision at which the caller was authenticated; 0 for a caller without credentials
 */
public record Identity(String user, long revision) {
    /** A caller without credentials. */
    public static final Identity NONE = new Identity("", 0);
}
