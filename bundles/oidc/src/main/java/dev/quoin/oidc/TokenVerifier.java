package dev.quoin.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.BadJWTException;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import dev.quoin.api.authenticator.Authentication;
import dev.quoin.api.env.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/**
 * Checks the signature, type and times of one issuer's tokens, and applies the first rules that accept them. Any
 * thread.
 *
 * <p>A token needs {@code exp}, and a signature by RS256, PS256 or ES256, each also with 384 and 512 bits. {@code nbf}
 * may be a minute ahead. Logout tokens are declined.
 */
final class TokenVerifier {
    private static final Duration CLOCK_SKEW_MAX = Duration.ofMinutes(1);
    private static final Pattern TYPE = Pattern.compile("(?i)(application/)?(at\\+)?jwt");
    private static final String LOGOUT_EVENT = "http://schemas.openid.net/event/backchannel-logout";

    private final List<ClaimRules> rules;
    private final Clock clock;
    private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();

    TokenVerifier(List<ClaimRules> rules, JWKSource<SecurityContext> keys, Clock clock) {
        this.rules = rules;
        this.clock = clock;
        // No HMAC: its key would be the issuer's public one.
        Set<JWSAlgorithm> algorithms = new HashSet<>(JWSAlgorithm.Family.RSA);
        algorithms.addAll(Set.of(JWSAlgorithm.ES256, JWSAlgorithm.ES384, JWSAlgorithm.ES512));
        JWSVerificationKeySelector<SecurityContext> selector = new JWSVerificationKeySelector<>(algorithms, keys);
        // Nimbus would also match a certificate's thumbprint in the header, which the key set need not repeat.
        processor.setJWSKeySelector((header, context) -> selector.selectJWSKeys(
                new JWSHeader.Builder(header.getAlgorithm())
                        .keyID(header.getKeyID())
                        .build(),
                context));
        processor.setJWSTypeVerifier((type, context) -> {
            if (type != null && !TYPE.matcher(type.getType()).matches()) {
                throw new BadJOSEException("the token has the type " + type);
            }
        });
        processor.setJWTClaimsSetVerifier((claims, context) -> checkValidity(claims));
    }

    /** The caller has chosen this verifier by the token's {@code iss}. */
    Authentication verify(SignedJWT token) throws BadJOSEException, JOSEException {
        JWTClaimsSet claims = processor.process(token, null);
        StringJoiner reasons = new StringJoiner("; ");
        for (ClaimRules each : rules) {
            try {
                return each.apply(claims.getClaims(), claims.getExpirationTime().toInstant());
            } catch (BadJOSEException e) {
                reasons.add(e.getMessage());
            }
        }
        throw new BadJOSEException(reasons.toString());
    }

    /** The issuer's clock may be ahead for {@code nbf}, but a login must not outlast {@code exp}. */
    private void checkValidity(JWTClaimsSet claims) throws BadJWTException {
        Instant now = Instant.ofEpochMilli(clock.wallMillis());
        Date expires = claims.getExpirationTime();
        if (expires == null) {
            throw new BadJWTException("the token has no claim exp");
        }
        if (!expires.toInstant().isAfter(now)) {
            throw new BadJWTException("the token expired at " + expires.toInstant());
        }
        Date notBefore = claims.getNotBeforeTime();
        if (notBefore != null && notBefore.toInstant().isAfter(now.plus(CLOCK_SKEW_MAX))) {
            throw new BadJWTException("the token is not valid before " + notBefore.toInstant());
        }
        if (claims.getClaim("events") instanceof Map<?, ?> events && events.containsKey(LOGOUT_EVENT)) {
            throw new BadJWTException("the token is a logout token");
        }
    }
}
