package dev.quoin.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import dev.quoin.api.auth.AuthState;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.rpc.authpb.Permission;
import dev.quoin.rpc.authpb.Role;
import dev.quoin.rpc.authpb.User;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;

/** An immutable set of users and roles. A role's permissions are merged when they are first needed. */
final class Accounts implements AuthState {
    /** The order of the names' UTF-8 bytes, which is how etcd sorts them. */
    static final Comparator<String> NAME_ORDER = (a, b) -> Arrays.compareUnsigned(a.getBytes(UTF_8), b.getBytes(UTF_8));

    private static final long USER_CACHE_BYTES = MemoryShare.PERMISSIONS.bytes();

    private final boolean enabled;
    private final long revision;
    private final PMap<String, User> users;
    private final PMap<String, Role> roles;
    private final long heapBytes;
    private final Map<String, KeyPermissions> merged = new ConcurrentHashMap<>();
    private final UserPermissions ofUsers = new UserPermissions(USER_CACHE_BYTES, this::permissions);

    Accounts(boolean enabled, long revision, PMap<String, User> users, PMap<String, Role> roles, long heapBytes) {
        this.enabled = enabled;
        this.revision = revision;
        this.users = users;
        this.roles = roles;
        this.heapBytes = heapBytes;
    }

    PMap<String, User> userRecords() {
        return users;
    }

    PMap<String, Role> roleRecords() {
        return roles;
    }

    @Override
    public boolean enabled() {
        return enabled;
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public List<String> users() {
        return users.keySet().stream().sorted(NAME_ORDER).toList();
    }

    @Override
    public List<String> roles() {
        return roles.keySet().stream().sorted(NAME_ORDER).toList();
    }

    @Override
    public @Nullable List<String> rolesOf(String user) {
        User found = users.get(user);
        return found == null ? null : found.getRolesList();
    }

    @Override
    public @Nullable List<Permission> permissionsOf(String role) {
        Role found = roles.get(role);
        return found == null ? null : found.getKeyPermissionList();
    }

    @Override
    public boolean mayRead(String user, ByteString key, ByteString rangeEnd) {
        return KeyPermissions.coverRead(ofUsers.of(user), key, rangeEnd);
    }

    @Override
    public boolean mayWrite(String user, ByteString key, ByteString rangeEnd) {
        return KeyPermissions.coverWrite(ofUsers.of(user), key, rangeEnd);
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    /** Merged for each role and not for each user, so that memory does not grow with users times permissions. */
    private List<KeyPermissions> permissions(String name) {
        List<String> granted =
                users.getOrDefault(name, User.getDefaultInstance()).getRolesList();
        List<KeyPermissions> all = new ArrayList<>(granted.size());
        for (String roleName : granted) {
            KeyPermissions known = merged.get(roleName);
            Role role = known == null ? roles.get(roleName) : null;
            if (role != null) {
                known = merged.computeIfAbsent(roleName, unused -> new KeyPermissions(role.getKeyPermissionList()));
            }
            if (known != null) {
                all.add(known);
            }
        }
        return all;
    }
}
