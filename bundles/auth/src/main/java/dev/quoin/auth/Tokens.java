package dev.quoin.auth;

import dev.quoin.api.auth.Identity;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One kind of token. The default methods are those of a member that issues none ({@code --auth-token=""}). */
interface Tokens {
    /** The owner of a token, or null. Does not block. */
    default @Nullable Identity identify(String token, long currentRevision) {
        return null;
    }

    /** The signed token for a login, or the empty string if the token comes from {@link #assign}. */
    default String sign(String user, long revision) throws MemberException {
        throw new MemberException(EtcdError.AUTH_FAILED);
    }

    /** Applies a login entry; the token that it makes valid, or the empty string. */
    default String assign(String user, String prefix, long index) {
        return "";
    }

    default void revoke(Set<String> users) {}

    default void revokeAll() {}

    default void verify(String token) {}

    default void reloadKeys() {}
}
