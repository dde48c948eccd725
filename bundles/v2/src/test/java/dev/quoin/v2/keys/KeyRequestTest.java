package dev.quoin.v2.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quoin.api.v2store.V2Exception;
import dev.quoin.v2.http.Exchanges;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyRequestTest {
    private static final long NOW = 7_000_000_000L;

    @ParameterizedTest
    @CsvSource({
        "/a/b, /1/a/b, /a/b",
        "/a//b/, /1/a/b, /a/b/",
        "/a/./b/../c, /1/a/c, /a/c",
        "/../../2/users, /1/2/users, /2/users",
        "/.hidden, /1/.hidden, /.hidden"
    })
    void aKeyNeverLeavesItsRootAndPermissionsSeeItAsStored(String sent, String stored, String checked)
            throws V2Exception {
        KeyRequest parsed = parse("PUT", sent, "");
        assertThat(parsed.request().getPath()).isEqualTo(stored);
        assertThat(parsed.key()).isEqualTo(checked);
    }

    @Test
    void aTtlBecomesAnExpirationBeforeTheEntryIsProposed() throws V2Exception {
        assertThat(parse("PUT", "/k", "ttl=5").request().getExpiration()).isEqualTo(NOW + 5_000_000_000L);
        assertThat(parse("PUT", "/k", "ttl=").request().getExpiration()).isZero();
    }

    @Test
    void prevExistFalseDiffersFromNone() throws V2Exception {
        assertThat(parse("PUT", "/k", "prevExist=F").request().hasPrevExist()).isTrue();
        assertThat(parse("PUT", "/k", "value=v").request().hasPrevExist()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "prevValue=, 201",
        "ttl=soon, 202",
        "ttl=-1, 202",
        "prevIndex=%2B1, 203",
        "dir=yes, 209",
        "wait=true, 209",
        "value=%zz, 210",
        "refresh=true&ttl=1&value=v, 211",
        "refresh=true, 212",
        "ttl=x&prevIndex=x, 203",
        "ttl=x&prevValue=, 201"
    })
    void refusesWithEtcdsCodeInEtcdsOrder(String form, int code) {
        assertThatThrownBy(() -> parse("PUT", "/k", form))
                .isInstanceOfSatisfying(
                        V2Exception.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    private static KeyRequest parse(String method, String key, String form) throws V2Exception {
        return KeyRequest.parse(
                Exchanges.ofForm(method, "/v2/keys" + key, form.getBytes(StandardCharsets.ISO_8859_1)), () -> NOW);
    }
}
