package dev.quoin.client.progress;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Instant;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads when a JWT expires, so that a check need not find that out by being refused. Nothing is verified or granted by it. */
public final class TokenExpiry {
    private static final Pattern JWT = Pattern.compile("(?i:bearer +)?[\\w-]+\\.([\\w-]+)\\.[\\w-]+");
    private static final Pattern CLAIM = Pattern.compile("[{,]\\s*\"exp\"\\s*:\\s*(\\d{1,12})\\s*[,}.]");

    /** For the request's way to the member, and for a small difference between the clocks. */
    private static final int MARGIN_SECONDS = 1;

    private TokenExpiry() {}

    /** Returns the time from which a token should no longer be sent, if the token tells it. */
    public static Optional<Instant> of(String token) {
        Matcher jwt = JWT.matcher(token);
        // No Base64 text has this length.
        if (!jwt.matches() || jwt.group(1).length() % 4 == 1) {
            return Optional.empty();
        }
        Matcher claim = CLAIM.matcher(new String(Base64.getUrlDecoder().decode(jwt.group(1)), UTF_8));
        return claim.find()
                ? Optional.of(Instant.ofEpochSecond(Long.parseLong(claim.group(1)) - MARGIN_SECONDS))
                : Optional.empty();
    }

    public static boolean hasPassed(String token) {
        return of(token).filter(Instant.now()::isAfter).isPresent();
    }
}
