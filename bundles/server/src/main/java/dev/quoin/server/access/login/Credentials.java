package dev.quoin.server.access.login;

import org.jspecify.annotations.Nullable;

/**
 * What the authenticators are asked about.
 *
 * @param name the name of a login; null for the token of a request
 * @param secret the password or the token
 */
record Credentials(@Nullable String name, String secret) {
    /** Leaves the secret out. */
    @Override
    public String toString() {
        return "Credentials[name=" + name + "]";
    }
}
