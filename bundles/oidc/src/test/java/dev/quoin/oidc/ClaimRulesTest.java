package dev.quoin.oidc;

import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jwt.JWTClaimsSet;
import dev.quoin.api.authenticator.Authentication;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClaimRulesTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            audience=b | 'aud': ['x', 'b'] | user s
            audience=b | 'aud': 'x' | the claim aud needs one of [a, b], and has [x]
            audience=b | 'client_id': 'a' | the claim aud needs one of [a, b], and has []
            trusted-audience=a | 'aud': ['a', 'x'] | the claim aud also has x, which is not listed as a trusted-audience
            trusted-audience=x,trusted-audience=y | 'aud': ['a', 'x'] | user s
            trusted-audience=x | 'aud': 'x' | the claim aud needs one of [a], and has [x]
            require=n=7,require=ok=true | 'aud': 'a', 'n': 7, 'ok': true | user s
            require=n=7,require=ok=true | 'aud': 'a', 'n': 7 | the claim ok needs one of [true], and has []
            require=scope=write | 'aud': 'a', 'scope': 'read write' | user s
            require=team=b | 'aud': 'a', 'team': 'a b' | the claim team needs one of [b], and has [a b]
            require=kubernetes.io.namespace=n | 'aud': 'a', 'kubernetes.io': {'namespace': 'n'} | user s
            claim=email | 'aud': 'a', 'email': 'e', 'xms_edov': true | user e
            claim=email | 'aud': 'a', 'email': 'e', 'xms_edov': false | the claim xms_edov needs one of [true, 1], and has [false]
            claim=email | 'aud': 'a', 'email': 'e' | the claim email counts only with the claim email_verified; have the issuer add it, or use another claim
            require=email=e | 'aud': 'a', 'email': 'e' | the claim email counts only with the claim email_verified; have the issuer add it, or use another claim
            groups-claim=email,group=e=u | 'aud': 'a', 'email': 'e' | the claim email counts only with the claim email_verified; have the issuer add it, or use another claim
            claim=sub | 'aud': 'a', 'email': 'e', 'email_verified': false | user s
            group=g=first,group=h=second,prefix=p: | 'aud': 'a', 'groups': ['h', null, {}, 'g'] | user first p:s
            group=cn=g%2Cdc=x=u | 'aud': 'a', 'groups': 'cn=g,dc=x' | user u s
            group=g=u | 'aud': 'a', 'groups': ['gg'] | the claim groups needs one of [g], and has [gg]
            """)
    void givesTheUserOrNamesTheClaimThatDoesNotFit(String options, String claims, String expected) throws Exception {
        assertThat(outcome("url=https://a.example,audience=a," + options, claims))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            keycloak | 'aud': ['etcd', 'account'], 'preferred_username': 'al', 'realm_access': {'roles': ['etcd-ops']} | user ops al
            microsoftonline | 'aud': 'CLIENT_ID', 'oid': '1-2', 'roles': ['Etcd.Ops'] | user ops 1-2
            google | 'aud': 'CLIENT_ID', 'email': 'e', 'email_verified': true, 'hd': 'example.com' | user staff e
            google | 'aud': 'CLIENT_ID', 'email': 'e', 'email_verified': true | the claim hd needs one of [example.com], and has []
            github | 'aud': 'etcd', 'repository_id': '123456', 'ref': 'refs/heads/main' | user deploy s
            github | 'aud': 'etcd', 'repository_id': '9', 'ref': 'refs/heads/main' | the claim repository_id needs one of [123456], and has [9]
            cognito | 'client_id': 'CLIENT_ID', 'token_use': 'access', 'cognito:groups': ['ops'] | user ops s
            """)
    void theManualsSettingsFitTheClaimsOfTheirProviders(String provider, String claims, String expected)
            throws Exception {
        String setting = Files.readAllLines(Path.of("../../distribution/docs/oidc.md")).stream()
                .filter(line -> line.startsWith("    url=") && line.contains(provider))
                .findFirst()
                .orElseThrow();
        assertThat(outcome(setting, claims)).isEqualTo(expected);
    }

    private static String outcome(String setting, String claims) throws ParseException {
        JWTClaimsSet parsed = JWTClaimsSet.parse(("{'sub': 's', " + claims + "}").replace('\'', '"'));
        try {
            Authentication login = IssuerOptions.parse(setting).get(0).rules().apply(parsed.getClaims(), Instant.MAX);
            return ("user " + login.user() + " " + login.subject()).strip();
        } catch (BadJOSEException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
