package dev.quoin.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.authpb.Permission;
import dev.quoin.rpc.authpb.Role;
import dev.quoin.rpc.authpb.User;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class AccountsTest {
    private static final int KEYS = 12;
    private static final ByteString ZERO = ByteString.copyFrom(new byte[1]);

    private final Passwords passwords = new Passwords(4, SecureRandom::new);

    @Property(tries = 50)
    void theSizeFollowsEveryChange(@ForAll long seed) {
        Random random = new Random(seed);
        Accounts accounts = new Accounts(false, 1, TreePMap.empty(), TreePMap.empty(), 0);
        for (int i = 0; i < 200; i++) {
            accounts = change(accounts, random);
            assertThat(accounts.heapBytes()).isEqualTo(size(accounts.userRecords(), accounts.roleRecords()));
        }
        assertThat(accounts.revision()).isGreaterThan(10);
    }

    @Property(tries = 100)
    void aRangeIsCoveredWhereTheRolesTogetherCoverEachOfItsKeys(@ForAll long seed) {
        Random random = new Random(seed);
        Map<String, Role> roles = new HashMap<>();
        List<Permission> all = new ArrayList<>();
        for (String name : List.of("a", "b", "c")) {
            Role.Builder role = Role.newBuilder();
            for (int i = random.nextInt(5); i > 0; i--) {
                role.addKeyPermission(permission(random));
            }
            roles.put(name, role.build());
            all.addAll(role.getKeyPermissionList());
        }
        User user =
                User.newBuilder().addAllRoles(List.of("a", "b", "c", "root")).build();
        Accounts accounts = new Accounts(true, 1, TreePMap.singleton("u", user), TreePMap.from(roles), 0);
        for (int from = 1; from <= KEYS; from++) {
            assertThat(accounts.mayRead("u", key(from), ByteString.EMPTY))
                    .isEqualTo(covers(all, Permission.Type.READ, key(from)));
            boolean covered = true;
            for (int end = from + 1; end <= KEYS + 2; end++) {
                covered &= covers(all, Permission.Type.WRITE, key(end - 1))
                        && covers(all, Permission.Type.WRITE, key(end - 1).concat(ZERO));
                assertThat(accounts.mayWrite("u", key(from), end > KEYS + 1 ? ZERO : key(end)))
                        .isEqualTo(covered);
            }
        }
        assertThat(accounts.mayRead("nobody", key(1), ByteString.EMPTY)).isFalse();
    }

    @Test
    void theEstimateCoversWhatTheCollectorFindsAfterEveryUserWasChecked() {
        // First what protobuf loads once.
        assertThat(size(Map.of("u", User.getDefaultInstance()), Map.of("r", Role.getDefaultInstance())))
                .isPositive();
        long before = usedBytes();
        Role.Builder role = Role.newBuilder();
        for (int i = 0; i < 30_000; i++) {
            role.addKeyPermission(Permission.newBuilder()
                    .setPermType(Permission.Type.READWRITE)
                    .setKey(ByteString.copyFromUtf8("key" + i)));
        }
        Map<String, Role> roles = Map.of("r", role.build());
        Map<String, User> users = new HashMap<>();
        for (int i = 0; i < 20; i++) {
            users.put("u" + i, User.newBuilder().addRoles("r").build());
        }
        Accounts accounts = new Accounts(true, 1, TreePMap.from(users), TreePMap.from(roles), size(users, roles));
        for (String user : users.keySet()) {
            assertThat(accounts.mayRead(user, ByteString.copyFromUtf8("key7"), ByteString.EMPTY))
                    .isTrue();
        }
        long used = usedBytes() - before;
        assertThat(accounts.heapBytes()).isBetween(used * 9 / 10, used * 3 / 2);
    }

    private static boolean covers(List<Permission> all, Permission.Type access, ByteString key) {
        return all.stream()
                .filter(one -> one.getPermType() == access || one.getPermType() == Permission.Type.READWRITE)
                .anyMatch(one -> one.getRangeEnd().isEmpty()
                        ? one.getKey().equals(key)
                        : KeyPermissions.KEY_ORDER.compare(one.getKey(), key) <= 0
                                && (one.getRangeEnd().equals(ZERO)
                                        || KeyPermissions.KEY_ORDER.compare(key, one.getRangeEnd()) < 0));
    }

    private Accounts change(Accounts accounts, Random random) {
        String user = "user" + random.nextInt(3);
        String role = "rôle中" + random.nextInt(3);
        Permission permission = permission(random);
        InternalRaftRequest.Builder entry = InternalRaftRequest.newBuilder();
        switch (random.nextInt(12)) {
            case 0 -> entry.getAuthUserAddBuilder().setName(user).setHashedPassword("aGFzaA==");
            case 1 -> entry.getAuthRoleAddBuilder().setName(role);
            case 2 -> entry.getAuthUserDeleteBuilder().setName(user);
            case 3 -> entry.getAuthRoleDeleteBuilder().setRole(role);
            case 4 ->
                entry.getAuthUserChangePasswordBuilder()
                        .setName(user)
                        .setHashedPassword("aGFz".repeat(random.nextInt(30)));
            case 5, 6 -> entry.getAuthUserGrantRoleBuilder().setUser(user).setRole(role);
            case 7 -> entry.getAuthUserRevokeRoleBuilder().setName(user).setRole(role);
            case 8 -> entry.getAuthRoleRevokePermissionBuilder().setRole(role).setKey(permission.getKey());
            default -> entry.getAuthRoleGrantPermissionBuilder().setName(role).setPerm(permission);
        }
        try {
            return new AccountChange(accounts, new NoStore(), passwords, CompatibilityLevel.V3_5).apply(entry.build());
        } catch (MemberException refused) {
            return accounts;
        }
    }

    private static Permission permission(Random random) {
        int first = 1 + random.nextInt(KEYS);
        int kind = random.nextInt(10);
        ByteString end =
                kind == 0 ? ZERO : kind < 3 ? ByteString.EMPTY : key(Math.min(KEYS + 1, first + random.nextInt(5)));
        return Permission.newBuilder()
                .setPermTypeValue(random.nextInt(3))
                .setKey(key(first))
                .setRangeEnd(end)
                .build();
    }

    private static ByteString key(int number) {
        return ByteString.copyFrom(new byte[] {(byte) number});
    }

    private static long size(Map<String, User> users, Map<String, Role> roles) {
        return users.values().stream().mapToLong(AccountSizes::of).sum()
                + roles.values().stream().mapToLong(AccountSizes::of).sum();
    }

    private static long usedBytes() {
        Runtime runtime = Runtime.getRuntime();
        long used = Long.MAX_VALUE;
        // The serial collector leaves some garbage in place in three of four collections.
        for (int i = 0; i < 4; i++) {
            System.gc();
            used = Math.min(used, runtime.totalMemory() - runtime.freeMemory());
        }
        return used;
    }
}
