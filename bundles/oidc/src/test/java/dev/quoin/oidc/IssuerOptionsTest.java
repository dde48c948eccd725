package dev.quoin.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.quoin.itests.support.Fuzz;
import dev.quoin.itests.support.Seeded;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IssuerOptionsTest {
    private static final String TWO = """
            url=https://a.example/?x=1,audience=etcd;
            url=cluster, audience=b, claim=email, prefix=b:, jwks-url=https://b.example/k, ca-file=ca, token-file=t;
            """;

    @Test
    void readsSeveralIssuers() {
        assertThat(IssuerOptions.parse(TWO))
                .containsExactly(
                        new IssuerOptions("https://a.example/?x=1", "", "", true, "", rules("etcd", "sub", "")),
                        new IssuerOptions(
                                "cluster", "https://b.example/k", "ca", false, "t", rules("b", "email", "b:")));
        assertThat(IssuerOptions.parse("")).isEmpty();
    }

    @Test
    void aLineBreakEndsAnOptionButASpaceMayBelongToAGroup() {
        assertThat(IssuerOptions.parse("url=https://a\naudience=a,\n\u00a0claim=email\n"))
                .isEqualTo(IssuerOptions.parse("url=https://a,audience=a,claim=email"));
        assertThat(IssuerOptions.parse("url=https://a,audience=a,group=my group=ops,group=cn=a group=ops"))
                .hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            url=https://a.example                                                 | needs url and audience
            audience=etcd                                                         | needs url and audience
            url=https://a.example,audience=etcd,claims=email                      | is not valid; write NAME=VALUE
            url=https://a.example,audience=etcd,url=https://b.example             | separate issuers with ;
            url=https://a,audience=a;url=https://a,audience=b,ca-file=c           | given twice
            url=https://a.example,audience=a,audience=                            | needs url and audience
            url=https://a.example,audience=a,require=hd                           | require=CLAIM=VALUE
            url=https://a.example,audience=a,group=ops=                           | group=GROUP=USER
            url=https://a.example,audience=a,groups-claim=roles                   | at least one group
            url=https://a.example,audience=a,claim=                               | name of a claim
            url=https://a.example,audience=a,system-cas=false                     | together with a ca-file
            url=https://a.example,audience=a,ca-file=c,system-cas=yes             | must be true
            url=https://a.example,audience=a,trusted-audience=                    | needs a value
            url=https://a,audience=a url=https://b,audience=b                     | has several options
            url=https://a,audience=a,prefix=a: require=hd=example.com             | has several options
            url=https://a,audience=a,group=sre=ops group=dev=reader               | has several options
            url=http://a.example,audience=etcd                                    | neither an https URL
            url=http://127.0.0.1.example,audience=etcd                            | neither an https URL
            url=https://a.example,audience=etcd,jwks-url=file:///keys             | neither an https URL
            """)
    void refusesWhatIsIncompleteOrUnsafe(String text, String problem) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> IssuerOptions.parse(text))
                .withMessageContaining(problem);
    }

    private static ClaimRules rules(String audience, String claim, String prefix) {
        return new ClaimRules("aud", List.of(audience), List.of(), List.of(), claim, prefix, "groups", List.of());
    }

    @Seeded
    void damagedTextIsReadOrRefused(long seed) {
        Random random = new Random(seed);
        for (int round = 0; round < 200; round++) {
            Fuzz.accepts(
                    Fuzz.mutate(random, TWO.getBytes(UTF_8)),
                    IllegalArgumentException.class,
                    input -> assertThat(IssuerOptions.parse(new String(input, UTF_8)))
                            .noneMatch(issuer -> issuer.rules().audiences().isEmpty()));
        }
    }
}
