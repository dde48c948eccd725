package dev.quoin.oidc;

import static java.util.concurrent.TimeUnit.SECONDS;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jwt.SignedJWT;
import dev.quoin.api.authenticator.Authentication;
import dev.quoin.api.authenticator.Authenticator;
import dev.quoin.api.env.Clock;
import java.io.IOException;
import java.text.ParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts the signed JWTs of the configured issuers. A token's {@code iss} only chooses among them, and is never fetched. */
final class OidcAuthenticator implements Authenticator, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(OidcAuthenticator.class);
    private static final long LOG_PAUSE_NANOS = SECONDS.toNanos(1);

    private final Map<String, TokenVerifier> verifiers = new HashMap<>();
    private final ScheduledExecutorService fetchers;
    private final Clock clock;
    private volatile long loggedNanos;

    private OidcAuthenticator(ScheduledExecutorService fetchers, Clock clock) {
        this.fetchers = fetchers;
        this.clock = clock;
        this.loggedNanos = clock.nanos() - LOG_PAUSE_NANOS;
    }

    /** Begins to fetch the keys, with a thread for each issuer. */
    static OidcAuthenticator start(List<IssuerOptions> issuers, Clock clock) {
        ScheduledExecutorService fetchers = Executors.newScheduledThreadPool(issuers.size(), task -> {
            Thread thread = new Thread(task, "quoin-oidc");
            thread.setDaemon(true);
            return thread;
        });
        OidcAuthenticator authenticator = new OidcAuthenticator(fetchers, clock);
        for (IssuerOptions issuer : issuers) {
            KeyCache keys = new KeyCache(issuer.url(), new KeyFetcher(issuer), fetchers, clock);
            authenticator.verifiers.put(issuer.url(), new TokenVerifier(issuer, keys, clock));
            var unused = fetchers.scheduleWithFixedDelay(keys::refresh, 0, 1, SECONDS);
        }
        return authenticator;
    }

    @Override
    public Optional<Authentication> checkToken(String token) throws IOException {
        SignedJWT jwt;
        String issuer;
        try {
            jwt = SignedJWT.parse(token);
            issuer = String.valueOf(jwt.getJWTClaimsSet().getIssuer());
        } catch (ParseException | RuntimeException e) {
            // A password, another kind of token, or an unsigned JWT. Nimbus does not wrap all exceptions of a malformed
            // header.
            return Optional.empty();
        }
        TokenVerifier verifier = verifiers.get(issuer);
        try {
            return verifier == null ? declined(issuer, "not among --oidc-issuers") : Optional.of(verifier.verify(jwt));
        } catch (KeySourceException e) {
            throw new IOException(e);
        } catch (BadJOSEException | JOSEException e) {
            return declined(issuer, String.valueOf(e.getMessage()));
        }
    }

    /** Logs at most one reason a second. A reason may name a claim's value, but holds no part of the encoded token. */
    private Optional<Authentication> declined(String issuer, String reason) {
        long now = clock.nanos();
        if (now - loggedNanos >= LOG_PAUSE_NANOS) {
            loggedNanos = now;
            LOG.atInfo()
                    .addKeyValue("issuer", issuer)
                    .addKeyValue("reason", reason)
                    .log("declined an OIDC token");
        }
        return Optional.empty();
    }

    /** A fetch that is under way ends by its time-outs. */
    @Override
    public void close() {
        fetchers.shutdownNow();
    }
}
