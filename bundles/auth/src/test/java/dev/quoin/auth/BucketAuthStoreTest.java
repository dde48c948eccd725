package dev.quoin.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import dev.quoin.api.auth.AuthOptions;
import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.auth.Identity;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.env.fixture.ManualClock;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who can log in, when a token ends, and what a restart keeps. */
class BucketAuthStoreTest {
    private final MapBuckets buckets = new MapBuckets();
    private AuthStore auth;
    private long index;

    @BeforeEach
    void enable() throws Exception {
        auth = open();
        for (String user : List.of("root", "alice")) {
            apply(auth, "auth_user_add { name: '%s' hashedPassword: '%s' }".formatted(user, auth.hash("secret")));
        }
        apply(auth, "auth_role_add { name: 'r' }");
        apply(auth, "auth_role_grant_permission { name: 'r' perm { key: 'a' } }");
        apply(auth, "auth_user_grant_role { user: 'alice' role: 'r' }");
        apply(auth, "auth_user_grant_role { user: 'root' role: 'root' }");
        apply(auth, "auth_enable {}");
    }

    @AfterEach
    void close() {
        auth.close();
    }

    @Test
    void onlyTheRightPasswordLogsIn() throws Exception {
        assertThat(auth.identify(logIn("alice", "secret")))
                .isEqualTo(new Identity("alice", auth.state().revision()));
        assertLoginFails("alice", "wrong");
        assertLoginFails("alice", "");
        assertLoginFails("nobody", "secret");
    }

    @Test
    void aWrongPasswordFailsTheSecondTimeToo() {
        assertLoginFails("alice", "wrong");
        assertLoginFails("alice", "wrong");
    }

    @Test
    void nobodyLogsInAsAUserWithoutAPassword() throws Exception {
        apply(auth, "auth_user_add { name: 'robot' options { no_password: true } }");
        assertThatThrownBy(() -> auth.login("robot", "")).hasMessageContaining("no password user");
        assertThatThrownBy(() -> apply(auth, "authenticate { name: 'robot' simple_token: 'abc' }"))
                .hasMessage(EtcdError.AUTH_FAILED.text());
    }

    @Test
    void anEntryWithoutAPasswordDoesNotSetTheEmptyOne() throws Exception {
        apply(auth, "auth_user_change_password { name: 'alice' }");
        assertLoginFails("alice", "");
    }

    @Test
    void aNewPasswordReplacesTheOldOne() throws Exception {
        logIn("alice", "secret");
        apply(auth, "auth_user_change_password { name: 'alice' password: 'new' }");
        assertLoginFails("alice", "secret");
        assertThat(auth.identify(logIn("alice", "new"))).isNotNull();
    }

    @Test
    void tokensAndSaltsAreRandom() throws Exception {
        assertThat(auth.login("alice", "secret").tokenPrefix())
                .matches("[a-zA-Z]{16}")
                .isNotEqualTo(auth.login("alice", "secret").tokenPrefix());
        assertThat(auth.hash("secret")).isNotEqualTo(auth.hash("secret"));
    }

    static Stream<Arguments> endsOfAToken() {
        return Stream.of(
                Arguments.of("auth_user_delete { name: 'alice' }", List.of("root")),
                Arguments.of("auth_user_change_password { name: 'alice' password: 'new' }", List.of("root")),
                Arguments.of("auth_disable {}", List.of()),
                Arguments.of("auth_role_add { name: 'other' }", List.of("alice", "root")));
    }

    @ParameterizedTest
    @MethodSource("endsOfAToken")
    void anEntryEndsTheTokensThatItConcerns(String entry, List<String> left) throws Exception {
        List<String> tokens = List.of(logIn("alice", "secret"), logIn("root", "secret"));
        apply(auth, entry);
        assertThat(owners(tokens)).isEqualTo(left);
    }

    @ParameterizedTest
    @MethodSource("endsOfAToken")
    void aSnapshotEndsTheTokensThatItsEntriesConcern(String entry, List<String> left) throws Exception {
        List<String> tokens = List.of(logIn("alice", "secret"), logIn("root", "secret"));
        try (AuthStore leader = open()) {
            apply(leader, entry);
            auth.reload(buckets.store());
            assertThat(contents(auth)).isEqualTo(contents(leader));
        }
        assertThat(owners(tokens)).isEqualTo(left);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "auth_disable {}",
                "auth_user_delete { name: 'alice' }",
                "auth_user_change_password { name: 'alice' password: 'new' }",
                "auth_user_revoke_role { name: 'alice' role: 'r' }",
                "auth_role_delete { role: 'r' }",
                "auth_role_revoke_permission { role: 'r' key: 'a' }"
            })
    void aChangeSurvivesARestart(String entry) throws Exception {
        long revision = auth.state().revision();
        apply(auth, entry);
        try (AuthStore restarted = open()) {
            assertThat(restarted.state().revision()).isEqualTo(revision + 1);
            assertThat(contents(restarted)).isEqualTo(contents(auth));
        }
    }

    @Test
    void aRevokedRoleGrantsNothing() throws Exception {
        assertThat(auth.state().rolesOf("alice")).containsExactly("r");
        apply(auth, "auth_user_revoke_role { name: 'alice' role: 'r' }");
        assertThat(auth.state().rolesOf("alice")).isEmpty();
        assertThat(auth.state().mayRead("alice", ByteString.copyFromUtf8("a"), ByteString.EMPTY))
                .isFalse();
    }

    @Test
    void aRevocationRemovesOnlyThePermissionWithItsKeyAndEnd() throws Exception {
        apply(auth, "auth_role_grant_permission { name: 'r' perm { key: 'b' } }");
        apply(auth, "auth_role_grant_permission { name: 'r' perm { key: 'a' range_end: 'c' } }");
        apply(auth, "auth_role_revoke_permission { role: 'r' key: 'a' }");
        assertThat(auth.state().permissionsOf("r"))
                .extracting(one -> one.getKey().concat(one.getRangeEnd()).toStringUtf8())
                .containsExactly("ac", "b");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            auth_user_add { name: 'root' password: 'new' }      | USER_EXISTS
            auth_user_add { password: 'new' }                   | USER_EMPTY
            auth_role_add { name: 'r' }                         | ROLE_EXISTS
            auth_role_add {}                                    | ROLE_EMPTY
            auth_user_grant_role { user: 'alice' role: 'x' }    | ROLE_NOT_FOUND
            auth_user_revoke_role { name: 'alice' role: 'x' }   | ROLE_NOT_GRANTED
            auth_role_grant_permission { name: 'r' }            | PERMISSION_NOT_GIVEN
            auth_role_revoke_permission { role: 'r' key: 'b' }  | PERMISSION_NOT_GRANTED
            """)
    void aRefusedEntryChangesNothing(String entry, EtcdError error) throws Exception {
        List<Object> before = contents(auth);
        assertThatThrownBy(() -> apply(auth, entry)).hasMessage(error.text());
        auth.reload(buckets.store());
        assertThat(contents(auth)).isEqualTo(before);
    }

    private AuthStore open() throws IOException {
        return new BucketAuthStores(new ManualClock())
                .open(buckets.store(), new AuthOptions("simple", 300, 4, false, ""));
    }

    private String apply(AuthStore member, String entry) throws Exception {
        return member.apply(
                buckets, TextFormat.parse(entry, InternalRaftRequest.class), ++index, CompatibilityLevel.V3_5);
    }

    private String logIn(String user, String password) throws Exception {
        String prefix = auth.login(user, password).tokenPrefix();
        return apply(auth, "authenticate { name: '%s' simple_token: '%s' }".formatted(user, prefix));
    }

    private void assertLoginFails(String user, String password) {
        assertThatThrownBy(() -> auth.login(user, password)).hasMessage(EtcdError.AUTH_FAILED.text());
    }

    private List<String> owners(List<String> tokens) {
        return tokens.stream()
                .map(auth::identify)
                .filter(Objects::nonNull)
                .map(Identity::user)
                .toList();
    }

    private static List<Object> contents(AuthStore member) {
        Accounts state = (Accounts) member.state();
        return List.of(state.enabled(), state.revision(), state.userRecords(), state.roleRecords(), state.heapBytes());
    }
}
