package dev.quoin.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTClaimsVerifier;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import dev.quoin.api.authenticator.Authentication;
import dev.quoin.api.env.Clock;
import java.time.Instant;
import java.util.Date;
import java.util.HashSet;
import java.util.Set;

/** Checks the tokens of one issuer, and maps a claim to the user. Any thread. */
final class TokenVerifier {
    private final IssuerOptions issuer;
    private final Clock clock;
    private final DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();

    TokenVerifier(IssuerOptions issuer, JWKSource<SecurityContext> keys, Clock clock) {
        this.issuer = issuer;
        this.clock = clock;
        // No HMAC: its key would be the issuer's public one.
        Set<JWSAlgorithm> algorithms = new HashSet<>(JWSAlgorithm.Family.RSA);
        algorithms.addAll(Set.of(JWSAlgorithm.ES256, JWSAlgorithm.ES384, JWSAlgorithm.ES512));
        processor.setJWSKeySelector(new JWSVerificationKeySelector<>(algorithms, keys));
        processor.setJWSTypeVerifier(
                new DefaultJOSEObjectTypeVerifier<>(JOSEObjectType.JWT, new JOSEObjectType("at+jwt"), null));
        JWTClaimsSet exact = new JWTClaimsSet.Builder().issuer(issuer.url()).build();
        processor.setJWTClaimsSetVerifier(new DefaultJWTClaimsVerifier<>(issuer.audience(), exact, Set.of("exp")) {
            @Override
            protected Date currentTime() {
                return Date.from(Instant.ofEpochMilli(clock.wallMillis()));
            }
        });
    }

    /** Nimbus allows for a clock that is a minute off. That holds for {@code nbf}, but a login must not outlast {@code exp}. */
    Authentication verify(SignedJWT token) throws BadJOSEException, JOSEException {
        JWTClaimsSet claims = processor.process(token, null);
        Date expires = claims.getExpirationTime();
        if (expires == null || expires.toInstant().toEpochMilli() <= clock.wallMillis()) {
            throw new BadJOSEException("Expired JWT");
        }
        if (!(claims.getClaim(issuer.claim()) instanceof String name) || name.isEmpty()) {
            throw new BadJOSEException("JWT has no text in the claim " + issuer.claim());
        }
        Object verified = claims.getClaim("email_verified");
        if (issuer.claim().equals("email")
                && verified != null
                && !verified.toString().equals("true")) {
            throw new BadJOSEException("JWT has an email address that is not verified");
        }
        return new Authentication(issuer.prefix() + name, expires.toInstant());
    }
}
