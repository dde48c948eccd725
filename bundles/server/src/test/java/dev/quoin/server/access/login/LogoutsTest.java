package dev.quoin.server.access.login;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.StoreTxn;
import dev.quoin.rpc.etcdserverpb.InternalAuthenticateRequest;
import dev.quoin.server.fixture.MapStore;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class LogoutsTest {
    private static final String SIMPLE = "abcdefghijklmnop.7";
    private static final String JWT = "eyJhbGciOiJFUzI1NiJ9.eyJ1c2VybmFtZSI6ImFubiJ9.";

    private final Logouts logouts = new Logouts();
    private final MapStore store = new MapStore();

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
        assertThat(logouts.apply(store.begin(), entry.toBuilder().setName("ann").build()))
                .isFalse();
    }

    @Test
    void aLogoutOutlastsARestartButNotItsUser() throws IOException {
        logOut("ann", JWT);
        logOut("ann", SIMPLE);
        logOut("bob", JWT);
        StoreTxn txn = store.begin();
        logouts.forget(txn, "bob");
        txn.end();

        Logouts restarted = startedOn(store);
        assertThat(restarted.contains("ann", JWT)).isTrue();
        assertThat(restarted.contains("ann", SIMPLE)).isTrue();
        assertThat(restarted.contains("ann", "other")).isFalse();
        assertThat(restarted.contains("bob", JWT)).isFalse();
    }

    @Test
    void aSnapshotsStoreKeepsItsOwnLogoutsAndGetsThoseOfItsUsers() throws IOException {
        logOut("ann", JWT);
        logOut("bob", JWT);
        MapStore next = new MapStore();
        StoreTxn txn = next.begin();
        new Logouts().apply(txn, Logouts.entry("ann", SIMPLE).getAuthenticate());
        txn.end();

        logouts.moveTo(next, List.of("ann"));
        for (Logouts each : List.of(logouts, startedOn(next))) {
            assertThat(each.contains("ann", JWT)).isTrue();
            assertThat(each.contains("ann", SIMPLE)).isTrue();
            assertThat(each.contains("bob", JWT)).isFalse();
        }
    }

    @Test
    void repeatedEntriesTellAnotherMemberOfAllLogouts() {
        assertThat(logouts.entries()).isEmpty();
        logOut("ann", JWT);
        logOut("ann", SIMPLE);
        logOut("bob smith", SIMPLE);
        Logouts other = new Logouts();
        StoreTxn txn = new MapStore().begin();
        assertThat(logouts.entries()).hasSize(2).allMatch(entry -> other.apply(txn, entry.getAuthenticate()));

        assertThat(other.contains("ann", JWT)).isTrue();
        assertThat(other.contains("ann", SIMPLE)).isTrue();
        assertThat(other.contains("bob smith", SIMPLE)).isTrue();
        assertThat(other.contains("bob smith", JWT)).isFalse();
    }

    private static Logouts startedOn(MapStore stored) throws IOException {
        Logouts started = new Logouts();
        started.load(stored, List.of("ann", "bob"));
        return started;
    }

    private void logOut(String user, String token) {
        StoreTxn txn = store.begin();
        assertThat(logouts.apply(txn, Logouts.entry(user, token).getAuthenticate()))
                .isTrue();
        txn.end();
    }
}
