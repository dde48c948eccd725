package dev.quoin.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.TextFormat;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.security.SecureRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

/** Which entries are refused, and which raise the auth revision: all members of a mixed cluster must agree on both. */
class AccountChangeTest {
    private static final String ADD_ROOT = "auth_user_add { name: 'root' hashedPassword: 'aGFzaA==' }";
    private static final String GRANT_ROOT = "auth_user_grant_role { user: 'root' role: 'root' }";
    private static final String ENABLE = "auth_enable {}";

    private final Passwords passwords = new Passwords(4, SecureRandom::new);
    private Accounts accounts = new Accounts(false, 1, TreePMap.empty(), TreePMap.empty(), 0);
    private CompatibilityLevel rules = CompatibilityLevel.V3_5;

    @Test
    void enablingNeedsRootWithItsRole() throws Exception {
        assertRefused(ENABLE, EtcdError.ROOT_USER_NOT_FOUND);
        apply(ADD_ROOT);
        assertRefused(ENABLE, EtcdError.ROOT_ROLE_NOT_GRANTED);
        apply(GRANT_ROOT, ENABLE);
        assertThat(accounts.enabled()).isTrue();
    }

    @Test
    void enablingAndRepeatedEntriesKeepTheRevision() throws Exception {
        apply(ADD_ROOT, GRANT_ROOT);
        assertThat(accounts.revision()).isEqualTo(3);
        apply(GRANT_ROOT, ENABLE, ENABLE);
        assertThat(accounts.revision()).isEqualTo(3);
        apply("auth_disable {}", "auth_disable {}");
        assertThat(accounts.revision()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "auth_user_delete { name: 'root' }",
                "auth_role_delete { role: 'root' }",
                "auth_user_revoke_role { name: 'root' role: 'root' }"
            })
    void rootStaysWhileAuthenticationIsEnabled(String entry) throws Exception {
        apply(ADD_ROOT, "auth_role_add { name: 'root' }", GRANT_ROOT, ENABLE);
        assertRefused(entry, EtcdError.INVALID_AUTH_MANAGEMENT);
        apply("auth_disable {}", entry);
        assertThat(accounts.revision()).isEqualTo(6);
    }

    @Test
    void deletingARoleTakesItFromItsUsers() throws Exception {
        apply(
                ADD_ROOT,
                "auth_role_add { name: 'r' }",
                "auth_user_grant_role { user: 'root' role: 'r' }",
                GRANT_ROOT,
                "auth_role_delete { role: 'r' }");
        assertThat(accounts.userRecords().get("root").getRolesList()).containsExactly("root");
    }

    @Test
    void aGrantReplacesOnlyTheFirstPermissionOfItsKey() throws Exception {
        apply("auth_role_add { name: 'r' }", grant("a", "b"), grant("a", "b"), grant("a", "c"), grant("a", "c"));
        assertThat(accounts.roleRecords().get("r").getKeyPermissionList())
                .extracting(one -> one.getRangeEnd().toStringUtf8())
                .containsExactly("b", "c", "c");
    }

    @Test
    void aReversedRangeIsRefusedFrom35On() throws Exception {
        apply("auth_role_add { name: 'r' }");
        assertRefused(grant("b", "a"), EtcdError.INVALID_AUTH_MANAGEMENT);
        rules = CompatibilityLevel.V3_4;
        apply(grant("b", "a"));
        assertThat(accounts.roleRecords().get("r").getKeyPermissionCount()).isOne();
    }

    private static String grant(String key, String end) {
        return "auth_role_grant_permission { name: 'r' perm { key: '" + key + "' range_end: '" + end + "' } }";
    }

    private void apply(String... entries) throws Exception {
        for (String entry : entries) {
            accounts = new AccountChange(accounts, new NoStore(), passwords, rules)
                    .apply(TextFormat.parse(entry, InternalRaftRequest.class));
        }
    }

    private void assertRefused(String entry, EtcdError error) {
        assertThatThrownBy(() -> apply(entry))
                .isInstanceOf(MemberException.class)
                .hasMessage(error.text());
    }
}
