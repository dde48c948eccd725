package dev.quoin.server.service.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.authpb.Permission;
import dev.quoin.rpc.authpb.UserAddOptions;
import dev.quoin.rpc.etcdserverpb.AuthRoleAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserChangePasswordRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleRequest;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.server.access.policy.Authorizer;
import dev.quoin.server.membership.AllowedEntries;
import java.util.List;

/**
 * Validates a request that changes users or roles, and prepares it for the log.
 *
 * <p>While a new cluster's version is 3.0.0, a member of the version before may be still to start. Until then a password
 * {@linkplain HeldPasswords waits} at level 3.5, and {@code --no-password} gets {@code not capable} at level 3.4.
 */
final class AuthEntries {
    /** Names are database keys; etcd stops on one beyond 32 KiB. */
    static final int NAME_BYTES_MAX = 4_096;

    /** A role or a user is one database value, which every storage engine must be able to hold. */
    static final int RECORD_BYTES_MAX = 2 << 20;

    private static final int PASSWORD_BYTES_MAX = 72;
    private static final int FIELD_OVERHEAD_BYTES = 4;

    private final Authorizer authorizer;
    private final AllowedEntries allowed;
    private final CompatibilityLevel level;

    AuthEntries(Authorizer authorizer, AllowedEntries allowed, CompatibilityLevel level) {
        this.authorizer = authorizer;
        this.allowed = allowed;
        this.level = level;
    }

    /** The field of {@link InternalRaftRequest} that has the request's type. */
    static FieldDescriptor field(Message request) {
        for (FieldDescriptor field : InternalRaftRequest.getDescriptor().getFields()) {
            if (field.getName().startsWith("auth_") && field.getMessageType().equals(request.getDescriptorForType())) {
                return field;
            }
        }
        throw new IllegalArgumentException(request.getDescriptorForType().getName() + " is not an Auth request");
    }

    /** Whether {@link #prepare} may run bcrypt. */
    static boolean hasPassword(Message request) {
        return request instanceof AuthUserAddRequest add
                ? !add.getOptions().getNoPassword()
                : request instanceof AuthUserChangePasswordRequest;
    }

    /** Refuses what must not reach the log, and hashes passwords. */
    Message prepare(Message request) throws MemberException {
        if (request instanceof AuthUserAddRequest add) {
            checkName(add.getNameBytes());
            AuthUserAddRequest.Builder entry = add.toBuilder().clearPassword().clearHashedPassword();
            if (add.hasOptions()) {
                // The options are stored as they are, and unknown fields take many times their length on the heap.
                entry.setOptions(UserAddOptions.newBuilder()
                        .setNoPassword(add.getOptions().getNoPassword()));
            }
            if (!add.getOptions().getNoPassword()) {
                entry.setPassword(plain(add.getPassword())).setHashedPassword(hashed(add.getPassword()));
            }
            return entry.build();
        } else if (request instanceof AuthUserChangePasswordRequest change
                && !change.getPassword().isEmpty()) {
            return change.toBuilder()
                    .setPassword(plain(change.getPassword()))
                    .setHashedPassword(hashed(change.getPassword()))
                    .build();
        } else if (request instanceof AuthRoleAddRequest add) {
            checkName(add.getNameBytes());
        } else if (request instanceof AuthRoleGrantPermissionRequest grant) {
            checkGrant(grant);
        } else if (request instanceof AuthUserGrantRoleRequest grant) {
            checkGrant(grant);
        }
        return request;
    }

    /** etcd 3.4 members hash the password themselves, so a cluster that may have one needs it in the entry. */
    private String plain(String password) {
        return allowed.allowsPasswordHashAlone() ? "" : password;
    }

    private String hashed(String password) throws MemberException {
        if (password.getBytes(UTF_8).length > PASSWORD_BYTES_MAX && level.atLeast(CompatibilityLevel.V3_5)) {
            throw new MemberException("bcrypt: password length exceeds 72 bytes");
        }
        // A hash beside an empty password is not proposed to 3.4, see AllowedEntries.
        boolean omitted = password.isEmpty() && authorizer.rules() == CompatibilityLevel.V3_4;
        return omitted ? "" : authorizer.store().hash(password);
    }

    private static void checkName(ByteString name) throws MemberException {
        if (name.size() > NAME_BYTES_MAX) {
            throw new MemberException(EtcdError.REQUEST_TOO_LARGE, "a name has at most " + NAME_BYTES_MAX + " bytes");
        }
    }

    private void checkGrant(AuthUserGrantRoleRequest grant) throws MemberException {
        List<String> held = authorizer.store().state().rolesOf(grant.getUser());
        long bytes = grant.getRoleBytes().size();
        for (String role : held == null ? List.<String>of() : held) {
            bytes += role.getBytes(UTF_8).length + FIELD_OVERHEAD_BYTES;
        }
        if (bytes > RECORD_BYTES_MAX) {
            throw new MemberException(
                    EtcdError.REQUEST_TOO_LARGE, "the names of a user's roles take at most 2 MiB; use fewer roles");
        }
    }

    private void checkGrant(AuthRoleGrantPermissionRequest grant) throws MemberException {
        if (!grant.hasPerm()) {
            // etcd 3.4 members panic on such an entry.
            throw new MemberException(EtcdError.PERMISSION_NOT_GIVEN);
        }
        List<Permission> held = authorizer.store().state().permissionsOf(grant.getName());
        long bytes = grant.getPerm().getSerializedSize();
        for (Permission permission : held == null ? List.<Permission>of() : held) {
            bytes += permission.getSerializedSize() + FIELD_OVERHEAD_BYTES;
        }
        if (bytes > RECORD_BYTES_MAX) {
            throw new MemberException(
                    EtcdError.REQUEST_TOO_LARGE, "a role's permissions take at most 2 MiB; use a further role");
        }
    }
}
