package dev.quoin.oidc;

import static dev.quoin.env.fixture.ManualClock.START_SECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSSigner;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.crypto.RSASSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import com.nimbusds.jose.util.Base64URL;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import dev.quoin.api.authenticator.Authentication;
import dev.quoin.api.metrics.Meters;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import java.io.IOException;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Two issuers on loopback: people by their email address, and robots by their subject. */
class OidcAuthenticatorTest {
    private static final long EXPIRES = START_SECONDS + 3_600;

    private static RSAKey rsa;
    private static ECKey robotKey;
    private static ECKey otherKey;

    private final ManualClock clock = new ManualClock();
    private MockIssuer people;
    private MockIssuer robots;
    private OidcAuthenticator authenticator;

    @BeforeAll
    static void generateKeys() throws JOSEException {
        rsa = new RSAKeyGenerator(2048).keyID("rsa").generate();
        robotKey = new ECKeyGenerator(Curve.P_256).keyID("robot").generate();
        otherKey = new ECKeyGenerator(Curve.P_256).keyID("other").generate();
    }

    @BeforeEach
    void start() throws Exception {
        people = new MockIssuer(rsa);
        robots = new MockIssuer(robotKey);
        String issuers = "url=%s,audience=etcd,claim=email; url=%s,audience=etcd,prefix=robot:";
        authenticator = started(issuers.formatted(people.url, robots.url));
        awaitAccepted(byPeople(JWSAlgorithm.RS256, person()));
        awaitAccepted(sign(robotKey, robot()));
    }

    @AfterEach
    void stop() {
        authenticator.close();
        people.close();
        robots.close();
    }

    @Test
    void mapsEachIssuersClaimToTheUserUntilTheTokenExpires() throws Exception {
        String token = sign(robotKey, robot().audience(List.of("other", "etcd")));
        assertThat(check(token)).contains(new Authentication("robot:r2", Instant.ofEpochSecond(EXPIRES)));
        assertThat(check(byPeople(JWSAlgorithm.PS384, person())).map(Authentication::user))
                .contains("alice@example.com");

        clock.advance(SECONDS.toNanos(3_600) - 1);
        assertThat(check(token)).isPresent();
        clock.advance(1);
        assertThat(check(token)).isEmpty();
    }

    @Test
    void declinesTokensWhoseClaimsDoNotFit() throws Exception {
        for (JWTClaimsSet.Builder claims : List.of(
                robot().audience("other"),
                robot().claim("aud", null),
                robot().claim("exp", null),
                robot().claim("exp", START_SECONDS - 1),
                robot().claim("nbf", START_SECONDS + 61),
                robot().issuer(robots.url + "/"),
                robot().issuer(null),
                robot().subject(null),
                robot().subject(""))) {
            assertThat(check(sign(robotKey, claims))).as("%s", claims.build()).isEmpty();
        }
        assertThat(check(byPeople(JWSAlgorithm.RS256, person().claim("email_verified", false))))
                .isEmpty();
        assertThat(check(byPeople(JWSAlgorithm.RS256, person().claim("email", List.of("a")))))
                .isEmpty();
        assertThat(check(sign(robotKey, robot().claim("nbf", START_SECONDS + 30))))
                .isPresent();
    }

    @Test
    void declinesForgedAndUnsignedTokens() throws Exception {
        String[] parts = sign(robotKey, robot()).split("\\.", -1);
        String otherClaims =
                Base64URL.encode(robot().subject("root").build().toString()).toString();
        JWSHeader.Builder header = new JWSHeader.Builder(JWSAlgorithm.ES256).keyID("robot");
        JWSHeader hmac = new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("rsa").build();
        assertAllDeclined(
                parts[0] + "." + otherClaims + "." + parts[2],
                parts[0] + "." + parts[1] + ".",
                parts[0] + "." + parts[1] + "." + Base64URL.encode(new byte[64]),
                new PlainJWT(robot().build()).serialize(),
                sign(header.build(), new ECDSASigner(otherKey), robot()),
                sign(header.jwk(otherKey.toPublicJWK()).build(), new ECDSASigner(otherKey), robot()),
                sign(hmac, new MACSigner(rsa.toPublicKey().getEncoded()), person()),
                sign(header.type(new JOSEObjectType("logout+jwt")).build(), new ECDSASigner(robotKey), robot()),
                "a password");
    }

    @Test
    void declinesForeignTokensAndFetchesNothingThatTheyName() throws Exception {
        try (MockIssuer foreign = new MockIssuer(otherKey)) {
            JWSHeader withUrl = new JWSHeader.Builder(JWSAlgorithm.ES256)
                    .jwkURL(URI.create(foreign.url + "/keys"))
                    .build();
            assertAllDeclined(
                    sign(otherKey, robot().issuer(foreign.url)),
                    sign(withUrl, new ECDSASigner(otherKey), robot()),
                    sign(robotKey, person()));
            assertThat(foreign.requests).isEmpty();
        }
    }

    @Test
    void followsARotationAndOutlastsAnOutage() throws Exception {
        robots.publish(otherKey);
        clock.advance(KeyCache.PAUSE_NANOS);
        awaitAccepted(sign(otherKey, robot()));
        assertThat(check(sign(robotKey, robot()))).isEmpty();

        robots.pages.clear();
        clock.advance(KeyCache.REFRESH_NANOS);
        assertThatThrownBy(() -> check(sign(robotKey, robot())))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("cannot be fetched");
        assertThat(check(sign(otherKey, robot()))).isPresent();
    }

    @Test
    void aKeySetWithoutAUsableKeyWithdrawsAllAndIsReported() throws Exception {
        robots.publish();
        clock.advance(KeyCache.REFRESH_NANOS);
        Await.until("the problem", () -> !authenticator.problems().isEmpty());
        assertAllDeclined(sign(robotKey, robot()));
    }

    @Test
    void acceptsTheLongFormOfATypeAndAThumbprintButNoLogoutToken() throws Exception {
        JWSHeader.Builder header = new JWSHeader.Builder(JWSAlgorithm.RS256)
                .type(new JOSEObjectType("application/at+JWT"))
                .x509CertSHA256Thumbprint(Base64URL.encode(new byte[32]));
        assertThat(check(sign(header.build(), new RSASSASigner(rsa), person()))).isPresent();
        Object logout = Map.of("http://schemas.openid.net/event/backchannel-logout", Map.of());
        assertAllDeclined(sign(robotKey, robot().claim("events", logout)));
    }

    @Test
    void theEntriesOfOneIssuerAreTriedInOrderAndGoogleMayOmitItsScheme() throws Exception {
        authenticator.close();
        String entry = "url=https://accounts.google.com,audience=etcd,jwks-url=" + robots.url + "/keys";
        authenticator = started(entry + ",group=ops=shared;" + entry);
        JWTClaimsSet.Builder claims = robot().issuer("accounts.google.com");
        awaitAccepted(sign(robotKey, claims));
        assertThat(check(sign(robotKey, claims)).map(Authentication::user)).contains("r2");
        assertThat(check(sign(robotKey, claims.claim("groups", List.of("ops")))))
                .contains(new Authentication("shared", Instant.ofEpochSecond(EXPIRES), "r2"));
    }

    @Test
    void aChangedSettingKeepsTheKeysOfAnIssuerThatIsAway() throws Exception {
        robots.pages.clear();
        List<IssuerOptions> changed = IssuerOptions.parse("url=" + robots.url + ",audience=cli");
        try (OidcAuthenticator next = new OidcAuthenticator(changed, clock, Meters.NONE, KeyFetcher.IDLE_TIMEOUT)) {
            next.inheritKeys(authenticator);
            assertThat(next.checkToken(sign(robotKey, robot().audience("cli")))).isPresent();
        }
    }

    @Test
    void aSettingWithAnotherSourceOfKeysDoesNotKeepTheOldOnes() throws Exception {
        List<IssuerOptions> changed =
                IssuerOptions.parse("url=" + robots.url + ",audience=etcd,jwks-url=" + robots.url + "/absent");
        try (OidcAuthenticator next = new OidcAuthenticator(changed, clock, Meters.NONE, KeyFetcher.IDLE_TIMEOUT)) {
            next.inheritKeys(authenticator);
            assertThatThrownBy(() -> next.checkToken(sign(robotKey, robot())))
                    .hasMessageContaining("cannot be fetched");
        }
    }

    private OidcAuthenticator started(String setting) {
        OidcAuthenticator made =
                new OidcAuthenticator(IssuerOptions.parse(setting), clock, Meters.NONE, KeyFetcher.IDLE_TIMEOUT);
        made.start();
        return made;
    }

    @Seeded
    void aDamagedTokenIsDeclinedOrNamesItsOwnUser(long seed) throws Exception {
        String valid = sign(robotKey, robot());
        Random random = new Random(seed);
        for (int round = 0; round < 50; round++) {
            String[] parts = valid.split("\\.", -1);
            int part = random.nextInt(parts.length);
            parts[part] = Base64URL.encode(Fuzz.mutate(random, new Base64URL(parts[part]).decode()))
                    .toString();
            assertThat(check(String.join(".", parts)).map(Authentication::user).orElse("robot:r2"))
                    .isEqualTo("robot:r2");
        }
    }

    private void assertAllDeclined(String... tokens) throws IOException {
        for (String token : tokens) {
            assertThat(check(token)).as(token).isEmpty();
        }
    }

    /** A fetch may take longer than a call waits for it. */
    private void awaitAccepted(String token) {
        Await.that("the issuer's keys")
                .ignoreException(IOException.class)
                .until(() -> check(token).isPresent());
    }

    private Optional<Authentication> check(String token) throws IOException {
        return authenticator.checkToken(token);
    }

    private JWTClaimsSet.Builder robot() {
        return new JWTClaimsSet.Builder()
                .issuer(robots.url)
                .audience("etcd")
                .subject("r2")
                .claim("exp", EXPIRES);
    }

    private JWTClaimsSet.Builder person() {
        return robot().issuer(people.url).claim("email", "alice@example.com").claim("email_verified", true);
    }

    private static String byPeople(JWSAlgorithm algorithm, JWTClaimsSet.Builder claims) throws JOSEException {
        return sign(new JWSHeader.Builder(algorithm).keyID("rsa").build(), new RSASSASigner(rsa), claims);
    }

    private static String sign(ECKey key, JWTClaimsSet.Builder claims) throws JOSEException {
        JWSHeader header =
                new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build();
        return sign(header, new ECDSASigner(key), claims);
    }

    private static String sign(JWSHeader header, JWSSigner signer, JWTClaimsSet.Builder claims) throws JOSEException {
        SignedJWT jwt = new SignedJWT(header, claims.build());
        jwt.sign(signer);
        return jwt.serialize();
    }
}
