package dev.quoin.api.auth;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.authpb.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Users, roles and permissions after one log entry. Immutable, and a new object after every change. Any thread.
 *
 * <p>Ranges are written as in requests: an empty end for a single key, a single zero byte for all keys from the first on.
 */
@ProviderType
public interface AuthState {
    /** The user that must exist while authentication is enabled, and the role that may do everything. */
    String ROOT = "root";

    /** Whether authentication is enabled. */
    boolean enabled();

    /** The auth revision: 1 at first, raised by every change of a user or a role, and by disabling. */
    long revision();

    /** The names of all users, sorted. */
    List<String> users();

    /** The names of all roles, sorted. */
    List<String> roles();

    /** The roles of a user, sorted; null for an unknown user. */
    @Nullable
    List<String> rolesOf(String user);

    /** The permissions of a role, sorted by key; null for an unknown role. */
    @Nullable
    List<Permission> permissionsOf(String role);

    /** Whether the user's permissions cover reading the whole range. The root role is not considered. */
    boolean mayRead(String user, ByteString key, ByteString rangeEnd);

    /** Whether the user's permissions cover writing the whole range. The root role is not considered. */
    boolean mayWrite(String user, ByteString key, ByteString rangeEnd);

    /** An estimate of the heap that users, roles and permissions take. */
    default long heapBytes() {
        return 0;
    }
}
