package dev.quoin.server.access.login;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.rpc.etcdserverpb.InternalAuthenticateRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The token and the log entry of a login whose name and password an authenticator has accepted. Clients spread their calls over the
 * members, so all must learn the token, and they learn it from the log like a simple token.
 *
 * <p>The token is {@code quoin-<random>.<index of the entry>}. The entry is etcd's {@code authenticate} for the empty user name, which
 * no user has: etcd applies it as a failed login. It changes no stored state on any member. Its {@code
 * simple_token} is {@code <SHA-256 of the token's first part> <expiry in milliseconds> <authenticator> <user>}, because etcd logs it.
 * Its {@code password}, which a failed login does not use, holds the grant's subject.
 *
 * <p>The token stops working on a member that restarts.
 */
public final class Sessions {
    private static final String PREFIX = "quoin-";
    private static final int RANDOM_BYTES = 24;
    private static final Pattern TOKEN = Pattern.compile(PREFIX + "[0-9a-f]{" + 2 * RANDOM_BYTES + "}\\.\\d{1,19}");
    private static final Pattern ENTRY = Pattern.compile("([0-9a-f]{64}) (\\d{1,18}) (\\S+) (.+)", Pattern.DOTALL);
    private static final long EXPIRES_MILLIS_MAX = 999_999_999_999_999_999L;

    /** A session as its entry describes it, with the key that {@link #key} gives for its token. */
    record Session(String key, Grant grant) {}

    private Sessions() {}

    /** The first part of a new token. */
    public static String newSecret() {
        byte[] random = new byte[RANDOM_BYTES];
        new SecureRandom().nextBytes(random);
        return PREFIX + HexFormat.of().formatHex(random);
    }

    /** The rest of the token. */
    public static String suffix(long index) {
        return "." + index;
    }

    public static InternalRaftRequest.Builder entry(String secret, Grant grant) {
        long expires = Math.min(grant.expiresMillis(), EXPIRES_MILLIS_MAX);
        String text = digest(secret) + " " + expires + " " + grant.authenticator() + " " + grant.user();
        return InternalRaftRequest.newBuilder()
                .setAuthenticate(InternalAuthenticateRequest.newBuilder()
                        .setSimpleToken(text)
                        .setPassword(grant.subject()));
    }

    /** Null for any other entry. */
    static @Nullable Session parse(InternalAuthenticateRequest entry, long index) {
        Matcher fields = ENTRY.matcher(entry.getSimpleToken());
        if (!entry.getName().isEmpty() || !fields.matches()) {
            return null;
        }
        Grant grant = new Grant(
                fields.group(4), entry.getPassword(), Long.parseLong(fields.group(2)), fields.group(3), Grant.SESSION);
        return new Session(fields.group(1) + suffix(index), grant);
    }

    static boolean isToken(String token) {
        return token.startsWith(PREFIX) && TOKEN.matcher(token).matches();
    }

    /** The key of a session token. */
    static String key(String token) {
        int dot = token.indexOf('.');
        return digest(token.substring(0, dot)) + token.substring(dot);
    }

    static String digest(String secret) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(secret.getBytes(UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
