package dev.quoin.auth;

import com.google.protobuf.ByteString;
import dev.quoin.api.auth.AuthState;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.authpb.Permission;
import dev.quoin.rpc.authpb.Role;
import dev.quoin.rpc.authpb.User;
import dev.quoin.rpc.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserChangePasswordRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import org.pcollections.PMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies one log entry to the accounts and the buckets. The checks, their order, and which entries raise the revision are
 * etcd's: the members of a mixed cluster must agree on all of them.
 */
final class AccountChange {
    private static final Logger LOG = LoggerFactory.getLogger(AccountChange.class);

    private final Accounts before;
    private final StoreTxn txn;
    private final Passwords passwords;
    private final boolean from35;
    private PMap<String, User> users;
    private PMap<String, Role> roles;
    private long heapBytes;

    AccountChange(Accounts before, StoreTxn txn, Passwords passwords, CompatibilityLevel rules) {
        this.before = before;
        this.txn = txn;
        this.passwords = passwords;
        this.from35 = rules.atLeast(CompatibilityLevel.V3_5);
        this.users = before.userRecords();
        this.roles = before.roleRecords();
        this.heapBytes = before.heapBytes();
    }

    /** The accounts after the entry. Nothing is written where it throws. */
    Accounts apply(InternalRaftRequest entry) throws MemberException {
        if (entry.hasAuthEnable()) {
            return enable();
        } else if (entry.hasAuthDisable()) {
            return disable();
        } else if (entry.hasAuthUserAdd()) {
            return addUser(entry.getAuthUserAdd());
        } else if (entry.hasAuthUserDelete()) {
            return deleteUser(entry.getAuthUserDelete().getName());
        } else if (entry.hasAuthUserChangePassword()) {
            return changePassword(entry.getAuthUserChangePassword());
        } else if (entry.hasAuthUserGrantRole()) {
            return grantRole(entry.getAuthUserGrantRole());
        } else if (entry.hasAuthUserRevokeRole()) {
            return revokeRole(entry.getAuthUserRevokeRole());
        } else if (entry.hasAuthRoleAdd()) {
            return addRole(entry.getAuthRoleAdd().getName());
        } else if (entry.hasAuthRoleDelete()) {
            return deleteRole(entry.getAuthRoleDelete().getRole());
        } else if (entry.hasAuthRoleGrantPermission()) {
            return grantPermission(entry.getAuthRoleGrantPermission());
        } else if (entry.hasAuthRoleRevokePermission()) {
            return revokePermission(entry.getAuthRoleRevokePermission());
        }
        throw new IllegalArgumentException("not an entry that changes users or roles");
    }

    private Accounts enable() throws MemberException {
        if (before.enabled()) {
            LOG.info("authentication is already enabled; ignored auth enable request");
            return before;
        }
        User root = users.get(AuthState.ROOT);
        if (root == null) {
            throw new MemberException(EtcdError.ROOT_USER_NOT_FOUND);
        }
        require(root.getRolesList().contains(AuthState.ROOT), EtcdError.ROOT_ROLE_NOT_GRANTED);
        AuthBuckets.putEnabled(txn, true);
        LOG.info("enabled authentication");
        return new Accounts(true, before.revision(), users, roles, heapBytes);
    }

    private Accounts disable() {
        if (!before.enabled()) {
            return before;
        }
        AuthBuckets.putEnabled(txn, false);
        AuthBuckets.putRevision(txn, before.revision() + 1);
        LOG.info("disabled authentication");
        return new Accounts(false, before.revision() + 1, users, roles, heapBytes);
    }

    private Accounts addUser(AuthUserAddRequest request) throws MemberException {
        String name = request.getName();
        require(!name.isEmpty(), EtcdError.USER_EMPTY);
        require(!users.containsKey(name), EtcdError.USER_EXISTS);
        User.Builder user = User.newBuilder().setName(request.getNameBytes()).setOptions(request.getOptions());
        if (!request.getOptions().getNoPassword()) {
            user.setPassword(storedPassword(request.getPassword(), request.getHashedPassword()));
        }
        put(name, user);
        LOG.atInfo().addKeyValue("user-name", name).log("added a user");
        return nextRevision();
    }

    private Accounts deleteUser(String name) throws MemberException {
        keepRoot(name.equals(AuthState.ROOT));
        AuthBuckets.delete(txn, user(name));
        heapBytes -= AccountSizes.of(users.get(name));
        users = users.minus(name);
        LOG.atInfo().addKeyValue("user-name", name).log("deleted a user");
        return nextRevision();
    }

    private Accounts changePassword(AuthUserChangePasswordRequest request) throws MemberException {
        User user = user(request.getName());
        ByteString password = from35 && user.getOptions().getNoPassword()
                ? ByteString.EMPTY
                : storedPassword(request.getPassword(), request.getHashedPassword());
        put(request.getName(), user.toBuilder().setPassword(password));
        LOG.atInfo().addKeyValue("user-name", request.getName()).log("changed a password of a user");
        return nextRevision();
    }

    /** Only an entry that etcd 3.4 proposed lacks the hash, which then has to be computed here, on the apply thread. */
    private ByteString storedPassword(String plain, String hashed) throws MemberException {
        if (hashed.isEmpty() && (!plain.isEmpty() || !from35)) {
            return passwords.hash(plain);
        }
        // Go's decoder skips line breaks and requires padding.
        String encoded = hashed.replace("\n", "").replace("\r", "");
        if (encoded.length() % 4 != 0) {
            throw Passwords.noPasswordUser();
        }
        try {
            return ByteString.copyFrom(Base64.getDecoder().decode(encoded));
        } catch (IllegalArgumentException e) {
            throw Passwords.noPasswordUser();
        }
    }

    private Accounts grantRole(AuthUserGrantRoleRequest request) throws MemberException {
        User user = user(request.getUser());
        String role = request.getRole();
        require(role.equals(AuthState.ROOT) || roles.containsKey(role), EtcdError.ROLE_NOT_FOUND);
        if (user.getRolesList().contains(role)) {
            return before;
        }
        List<String> granted = new ArrayList<>(user.getRolesList());
        granted.add(role);
        granted.sort(Accounts.NAME_ORDER);
        put(request.getUser(), user.toBuilder().clearRoles().addAllRoles(granted));
        LOG.atInfo()
                .addKeyValue("user-name", request.getUser())
                .addKeyValue("added-role-name", role)
                .log("granted a role to a user");
        return nextRevision();
    }

    private Accounts revokeRole(AuthUserRevokeRoleRequest request) throws MemberException {
        keepRoot(request.getName().equals(AuthState.ROOT) && request.getRole().equals(AuthState.ROOT));
        User user = user(request.getName());
        require(user.getRolesList().contains(request.getRole()), EtcdError.ROLE_NOT_GRANTED);
        put(request.getName(), without(user, request.getRole()));
        LOG.atInfo()
                .addKeyValue("user-name", request.getName())
                .addKeyValue("revoked-role-name", request.getRole())
                .log("revoked a role from a user");
        return nextRevision();
    }

    private Accounts addRole(String name) throws MemberException {
        require(!name.isEmpty(), EtcdError.ROLE_EMPTY);
        require(!roles.containsKey(name), EtcdError.ROLE_EXISTS);
        put(name, Role.newBuilder().setName(ByteString.copyFromUtf8(name)));
        LOG.atInfo().addKeyValue("role-name", name).log("created a role");
        return nextRevision();
    }

    private Accounts deleteRole(String name) throws MemberException {
        keepRoot(name.equals(AuthState.ROOT));
        AuthBuckets.delete(txn, role(name));
        heapBytes -= AccountSizes.of(roles.get(name));
        roles = roles.minus(name);
        before.userRecords().forEach((userName, user) -> {
            if (user.getRolesList().contains(name)) {
                put(userName, without(user, name));
            }
        });
        LOG.atInfo().addKeyValue("role-name", name).log("deleted a role");
        return nextRevision();
    }

    /** etcd compares only the first permission with the same key; a grant for the range of a later one is added again. */
    private Accounts grantPermission(AuthRoleGrantPermissionRequest request) throws MemberException {
        require(request.hasPerm(), EtcdError.PERMISSION_NOT_GIVEN);
        Permission given = request.getPerm();
        require(!from35 || KeyPermissions.isValid(given), EtcdError.INVALID_AUTH_MANAGEMENT);
        Role role = role(request.getName());
        Permission granted = Permission.newBuilder()
                .setPermTypeValue(given.getPermTypeValue())
                .setKey(given.getKey())
                .setRangeEnd(given.getRangeEnd())
                .build();
        List<Permission> all = new ArrayList<>(role.getKeyPermissionList());
        int first = 0;
        while (first < all.size() && !all.get(first).getKey().equals(granted.getKey())) {
            first++;
        }
        if (first < all.size() && all.get(first).getRangeEnd().equals(granted.getRangeEnd())) {
            all.set(first, granted);
        } else {
            all.add(granted);
            all.sort(Comparator.comparing(Permission::getKey, KeyPermissions.KEY_ORDER));
        }
        put(request.getName(), role.toBuilder().clearKeyPermission().addAllKeyPermission(all));
        LOG.atInfo()
                .addKeyValue("user-name", request.getName())
                .addKeyValue("permission-name", granted.getPermType().name())
                .log("granted/updated a permission to a user");
        return nextRevision();
    }

    private Accounts revokePermission(AuthRoleRevokePermissionRequest request) throws MemberException {
        Role role = role(request.getRole());
        List<Permission> kept = role.getKeyPermissionList().stream()
                .filter(one -> !one.getKey().equals(request.getKey())
                        || !one.getRangeEnd().equals(request.getRangeEnd()))
                .toList();
        require(kept.size() < role.getKeyPermissionCount(), EtcdError.PERMISSION_NOT_GRANTED);
        put(request.getRole(), role.toBuilder().clearKeyPermission().addAllKeyPermission(kept));
        LOG.atInfo().addKeyValue("role-name", request.getRole()).log("revoked a permission on range");
        return nextRevision();
    }

    private static User.Builder without(User user, String role) {
        return user.toBuilder()
                .clearRoles()
                .addAllRoles(user.getRolesList().stream()
                        .filter(other -> !other.equals(role))
                        .toList());
    }

    private User user(String name) throws MemberException {
        User user = users.get(name);
        if (user == null) {
            throw new MemberException(EtcdError.USER_NOT_FOUND);
        }
        return user;
    }

    private Role role(String name) throws MemberException {
        Role role = roles.get(name);
        if (role == null) {
            throw new MemberException(EtcdError.ROLE_NOT_FOUND);
        }
        return role;
    }

    private void put(String name, User.Builder builder) {
        User user = builder.build();
        heapBytes += AccountSizes.of(user) - AccountSizes.of(users.get(name));
        users = users.plus(name, user);
        AuthBuckets.put(txn, user);
    }

    private void put(String name, Role.Builder builder) {
        Role role = builder.build();
        heapBytes += AccountSizes.of(role) - AccountSizes.of(roles.get(name));
        roles = roles.plus(name, role);
        AuthBuckets.put(txn, role);
    }

    private Accounts nextRevision() {
        AuthBuckets.putRevision(txn, before.revision() + 1);
        return new Accounts(before.enabled(), before.revision() + 1, users, roles, heapBytes);
    }

    private void keepRoot(boolean removesRoot) throws MemberException {
        require(!(removesRoot && before.enabled()), EtcdError.INVALID_AUTH_MANAGEMENT);
    }

    private static void require(boolean condition, EtcdError otherwise) throws MemberException {
        if (!condition) {
            throw new MemberException(otherwise);
        }
    }
}
