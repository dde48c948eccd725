package dev.quoin.api.server;

/**
 * The credentials of a request, by which the member authorises it.
 *
 * @param token the auth token sent along, or the empty string
 * @param commonName common name of the verified client certificate, or the empty string
 */
public record Caller(String token, String commonName) {

    /** A caller without credentials. */
    public static final Caller ANONYMOUS = new Caller("", "");

    /**
     * The member's own process, such as its shell and admin socket, which may do what root may. It is recognized by identity,
     * so no credentials that arrive with a request can name it. Never use it on behalf of a client, except to take back
     * a write that the client was permitted.
     */
    public static final Caller LOCAL = new Caller("", "");

    /** Returns whether this is the {@link #LOCAL} instance itself. */
    @SuppressWarnings("ReferenceEquality") // an equal caller is merely anonymous
    public boolean isLocal() {
        return this == LOCAL;
    }

    /** Returns a description in which the token is hidden. */
    @Override
    public String toString() {
        return "Caller[token=" + (token.isEmpty() ? "" : "(hidden)") + ", commonName=" + commonName + "]";
    }
}
