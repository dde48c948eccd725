package dev.quoin.auth;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.authpb.Permission;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class UserPermissionsTest {
    private static final int ROLES = 100;

    /** Role i may read the keys from i up to i + 1, and write them if i is even. */
    private final List<KeyPermissions> roles = IntStream.range(1, 1 + ROLES)
            .mapToObj(i -> new KeyPermissions(List.of(Permission.newBuilder()
                    .setPermType(i % 2 == 0 ? Permission.Type.READWRITE : Permission.Type.READ)
                    .setKey(key(i))
                    .setRangeEnd(key(i + 1))
                    .build())))
            .toList();

    @Test
    void mergesTheRolesOfABusyUserWithoutChangingWhatTheyCover() {
        List<KeyPermissions> merged = afterManyChecks(new UserPermissions(1 << 20, user -> roles), "a");
        assertThat(merged).hasSize(1);
        for (int first = 0; first < ROLES + 3; first++) {
            for (ByteString end : List.of(ByteString.EMPTY, key(0), key(first + 1), key(first + 2), key(50))) {
                assertThat(KeyPermissions.coverRead(merged, key(first), end))
                        .isEqualTo(KeyPermissions.coverRead(roles, key(first), end));
                assertThat(KeyPermissions.coverWrite(merged, key(first), end))
                        .isEqualTo(KeyPermissions.coverWrite(roles, key(first), end));
            }
        }
    }

    @Test
    void keepsNoMoreThanFits() {
        UserPermissions forOne = new UserPermissions(12_000, user -> roles);
        assertThat(afterManyChecks(forOne, "a")).hasSize(1);
        assertThat(afterManyChecks(forOne, "b")).hasSize(1);
        assertThat(forOne.of("a")).hasSize(ROLES);
        assertThat(forOne.of("b")).as("after a single check of another user").hasSize(1);
        assertThat(afterManyChecks(new UserPermissions(1_000, user -> roles), "a"))
                .hasSize(ROLES);
    }

    private static List<KeyPermissions> afterManyChecks(UserPermissions cache, String user) {
        for (int i = 0; i < 10; i++) {
            cache.of(user);
        }
        return cache.of(user);
    }

    private static ByteString key(int number) {
        return ByteString.copyFrom(new byte[] {(byte) number});
    }
}
