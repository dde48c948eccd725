package dev.quoin.api.auth;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.authpb.Permission;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;

/**
 * An immutable snapshot of the users, roles and permissions. Every change creates a new snapshot, so any thread may
 * read one.
 *
 * <p>Ranges are written as in requests: an empty end for a single key, a single zero byte for all keys from the first
 * on.
 */
@ConsumerType
public interface AuthState {
    /** The user that must exist while authentication is enabled, and the role that may do everything. */
    String ROOT = "root";

    /** Returns whether authentication is enabled. */
    boolean enabled();

    /** Returns the auth revision: 1 at first, raised by every change of a user or a role, and by disabling. */
    long revision();

    /** Returns the names of all users, sorted. */
    List<String> users();

    /** Returns the names of all roles, sorted. */
    List<String> roles();

    /** Returns the roles of a user, sorted; null for an unknown user. */
    @Nullable
    List<String> rolesOf(String user);

    /** Returns the permissions of a role, sorted by key; null for an unknown role. */
    @Nullable
    List<Permission> permissionsOf(String role);

    /** Returns whether the user's permissions cover reading the whole range. The root role is not considered. */
    boolean mayRead(String user, ByteString key, ByteString rangeEnd);

    /** Returns whether the user's permissions cover writing the whole range. The root role is not considered. */
    boolean mayWrite(String user, ByteString key, ByteString rangeEnd);

    /** Returns an estimate of the heap that users, roles and permissions take. */
    default long heapBytes() {
        return 0;
    }
}
