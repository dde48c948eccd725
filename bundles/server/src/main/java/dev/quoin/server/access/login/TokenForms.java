package dev.quoin.server.access.login;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import java.util.Base64;
import java.util.regex.Pattern;

/**
 * Tells tokens apart by their form. No authenticator sees a token of etcd's, so an expired one is refused at once, and its client logs
 * in again, also while an authenticator hangs.
 */
public final class TokenForms {
    static final int CHARS_MAX = 16 << 10;

    private static final Pattern SIMPLE = Pattern.compile("[a-zA-Z]{16}\\.\\d+");

    /** The end of a JWT's header, and claims that begin as the Base64 of a JSON object does. */
    private static final Pattern JWT = Pattern.compile("[\\w-]{10}\\.e[wy][\\w-]{20}");

    /** A JWT's header, claims and signature. */
    private static final Pattern SIGNED = Pattern.compile("e[wy][\\w-]*\\.e[wy][\\w-]*\\.[^.]*");

    private TokenForms() {}

    /** Whether the text contains a JWT or is one of the cluster's own tokens, and so must not be logged. */
    public static boolean looksLikeToken(String text) {
        return JWT.matcher(text).region(0, Math.min(text.length(), CHARS_MAX)).find()
                || Sessions.isToken(text)
                || isEtcds(text);
    }

    /**
     * The part of a token that all its valid spellings share. A simple token may name either of two entries, and a JWT's signature can
     * be written in several ways.
     */
    static String core(String token) {
        boolean varies =
                SIMPLE.matcher(token).matches() || SIGNED.matcher(token).matches();
        return varies ? token.substring(0, token.lastIndexOf('.')) : token;
    }

    /** Whether an authenticator may accept the text as a token: it fits into a header, and is none of the cluster's own. */
    static boolean isBearer(String text) {
        return !text.isEmpty()
                && text.length() <= CHARS_MAX
                && text.chars().allMatch(c -> c > ' ' && c <= '~')
                && !Sessions.isToken(text)
                && !isEtcds(text);
    }

    /** Whether it has the form of a simple token, or of a JWT with etcd's claims. */
    static boolean isEtcds(String token) {
        if (token.length() > CHARS_MAX) {
            return false;
        }
        String[] parts = token.split("\\.", 4);
        if (parts.length != 3) {
            return SIMPLE.matcher(token).matches();
        }
        try {
            String claims = new String(Base64.getUrlDecoder().decode(parts[1]), ISO_8859_1);
            return claims.contains("\"revision\"")
                    && JsonParser.parseString(claims) instanceof JsonObject object
                    && object.has("revision")
                    && object.has("username")
                    && !object.has("iss");
        } catch (IllegalArgumentException | JsonParseException e) {
            return false;
        }
    }
}
