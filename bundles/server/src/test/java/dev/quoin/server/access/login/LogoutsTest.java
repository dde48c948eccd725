package dev.quoin.server.access.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.rpc.etcdserverpb.InternalAuthenticateRequest;
import dev.quoin.server.fixture.MapStore;
import java.io.IOException;
import java.util.ArrayList;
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

    @Test
    void noKeyDependsOnAName() throws IOException {
        logOut("ann", JWT);
        logOut("bob", JWT);
        assertThat(keys()).containsExactly("logouts/0", "logouts/1");

        StoreTxn txn = store.begin();
        logouts.forget(txn, "ann");
        txn.end();
        assertThat(keys()).containsExactly("logouts/0");
        assertThat(startedOn(store).contains("bob", JWT)).isTrue();
        assertThat(startedOn(store).contains("ann", JWT)).isFalse();
    }

    /** As after going back to 2.0.0, where bob has logged out again and cid was deleted. */
    @Test
    void theRecordsOfRelease200CountAndAreErasedOnce() throws IOException {
        logOut("cid", JWT);
        logOut("bob", JWT);
        StoreTxn txn = store.begin();
        for (String user : List.of("ann", "bob")) {
            txn.put(
                    Bucket.LOCAL,
                    ("logouts-" + Sessions.digest(user)).getBytes(UTF_8),
                    (Sessions.digest("other") + " " + Sessions.digest("abcdefghijklmnop")).getBytes(UTF_8));
        }
        txn.end();

        List<Runnable> tasks = new ArrayList<>();
        for (int start = 0; start < 2; start++) {
            Logouts started = startedOn(store);
            assertThat(started.contains("ann", SIMPLE)).isTrue();
            assertThat(started.contains("bob", SIMPLE)).isTrue();
            assertThat(started.contains("bob", JWT)).isTrue();
            assertThat(started.contains("cid", JWT)).isFalse();
            LogoutRecords.eraseHashedNames(store, tasks::add);
        }
        assertThat(tasks).as("a start that was cut short is made up for").hasSize(2);
        tasks.get(1).run();
        assertThat(keys()).containsExactly("logouts/0", "logouts/1");
        LogoutRecords.eraseHashedNames(store, tasks::add);
        assertThat(tasks).hasSize(2);
    }

    private List<String> keys() throws IOException {
        List<String> keys = new ArrayList<>();
        try (BackendSnapshot state = store.pin();
                BackendSnapshot.Cursor records = state.scan(Bucket.LOCAL, new byte[0], null)) {
            while (records.next()) {
                keys.add(new String(records.key(), UTF_8));
            }
        }
        return keys;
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
