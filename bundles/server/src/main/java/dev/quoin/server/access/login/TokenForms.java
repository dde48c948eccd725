package dev.quoin.server.access.login;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Base64;
import java.util.regex.Pattern;

/**
 * Tells tokens apart by their form. No authenticator sees a token of etcd's, so an expired one is refused at once, and its client logs
 * in again, also while an authenticator hangs.
 */
final class TokenForms {
    static final int CHARS_MAX = 16 << 10;

    private static final Pattern SIMPLE = Pattern.compile("[a-zA-Z]{16}\\.\\d+");

    private TokenForms() {}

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
            return claims.contains("\"revision\"") && claims.contains("\"username\"");
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
