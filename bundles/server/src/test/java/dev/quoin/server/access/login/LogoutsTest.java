package dev.quoin.server.access.login;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.rpc.etcdserverpb.InternalAuthenticateRequest;
import org.junit.jupiter.api.Test;

class LogoutsTest {
    private static final String SIMPLE = "abcdefghijklmnop.7";
    private static final String JWT = "eyJhbGciOiJFUzI1NiJ9.eyJ1c2VybmFtZSI6ImFubiJ9.";

    private final Logouts logouts = new Logouts();

    @Test
    void endsEverySpellingOfATokenAndNoOtherToken() {
        logOut("ann", SIMPLE);
        logOut("ann", JWT + "c2lnbmF0dXJl");
        logOut("ann", "v1.first");

        assertThat(logouts.contains("ann", "abcdefghijklmnop.8")).isTrue();
        assertThat(logouts.contains("ann", JWT + "b3RoZXI")).isTrue();
        assertThat(logouts.contains("ann", "v1.first")).isTrue();
        assertThat(logouts.contains("ann", "Abcdefghijklmnop.7")).isFalse();
        assertThat(logouts.contains("ann", "v1.second")).isFalse();
    }

    @Test
    void onlyAUsersOwnLogoutsPushOutItsOldest() {
        logOut("ann", SIMPLE);
        for (int i = 0; i <= Logouts.PER_USER_MAX; i++) {
            logOut("bob", "token" + i);
        }
        assertThat(logouts.contains("ann", SIMPLE)).isTrue();
        assertThat(logouts.contains("bob", "token0")).isFalse();
        assertThat(logouts.contains("bob", "token1")).isTrue();
    }

    @Test
    void theEntryIsAFailedLoginToOthersAndHasNoPartOfTheToken() {
        InternalAuthenticateRequest entry = Logouts.entry("ann", SIMPLE).getAuthenticate();
        assertThat(entry.getName()).isEmpty();
        assertThat(entry.toString()).doesNotContain("abcdefghijklmnop");
        assertThat(Sessions.parse(entry, 1)).isNull();
        assertThat(logouts.apply(entry.toBuilder().setName("ann").build())).isFalse();
    }

    private void logOut(String user, String token) {
        assertThat(logouts.apply(Logouts.entry(user, token).getAuthenticate())).isTrue();
    }
}
