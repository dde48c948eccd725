package dev.quoin.auth;

import com.google.protobuf.ByteString;
import dev.quoin.api.env.HeapSizes;
import dev.quoin.rpc.authpb.Permission;
import dev.quoin.rpc.authpb.Role;
import dev.quoin.rpc.authpb.User;
import org.jspecify.annotations.Nullable;

/** What users and roles take on the heap, at most. */
final class AccountSizes {

    /** The message, its lists, its entry in the map of names, and a role's empty {@link KeyPermissions}. */
    private static final int RECORD_BYTES = 320;

    /** The message (48), and a range in each of the two maps of {@link KeyPermissions} (64 each). */
    private static final int PERMISSION_BYTES = 176;

    private static final int BYTE_STRING_BYTES = 24;

    /** The end of a single key's range is a copy of the key up to this length, and refers to the key beyond it. */
    private static final int COPIED_KEY_BYTES_MAX = 128;

    private AccountSizes() {}

    static long of(@Nullable User user) {
        if (user == null) {
            return 0;
        }
        long bytes = named(user.getName())
                + of(user.getPassword())
                + user.getOptions().getSerializedSize();
        for (String role : user.getRolesList()) {
            bytes += Long.BYTES + HeapSizes.string(role);
        }
        return bytes;
    }

    static long of(@Nullable Role role) {
        if (role == null) {
            return 0;
        }
        long bytes = named(role.getName());
        for (Permission permission : role.getKeyPermissionList()) {
            ByteString key = permission.getKey();
            bytes += PERMISSION_BYTES + of(key) + of(permission.getRangeEnd());
            if (permission.getRangeEnd().isEmpty()) {
                bytes += 2 * (BYTE_STRING_BYTES + HeapSizes.array(Math.min(key.size() + 1, COPIED_KEY_BYTES_MAX)));
            }
        }
        return bytes;
    }

    private static long named(ByteString name) {
        return RECORD_BYTES + of(name) + HeapSizes.string(name.toStringUtf8());
    }

    private static long of(ByteString bytes) {
        return bytes.isEmpty() ? 0 : BYTE_STRING_BYTES + HeapSizes.array(bytes.size());
    }
}
