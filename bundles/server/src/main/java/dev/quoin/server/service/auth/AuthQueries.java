package dev.quoin.server.service.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.quoin.api.auth.AuthState;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.authpb.Permission;
import dev.quoin.rpc.etcdserverpb.AuthRoleGetRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleGetResponse;
import dev.quoin.rpc.etcdserverpb.AuthRoleListRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleListResponse;
import dev.quoin.rpc.etcdserverpb.AuthStatusRequest;
import dev.quoin.rpc.etcdserverpb.AuthStatusResponse;
import dev.quoin.rpc.etcdserverpb.AuthUserGetRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGetResponse;
import dev.quoin.rpc.etcdserverpb.AuthUserListRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserListResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.server.access.policy.Requirement;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The Auth requests that only read. They are answered from the applied state after a read index, without a log entry. */
final class AuthQueries {
    private static final Permission EVERYTHING = Permission.newBuilder()
            .setPermType(Permission.Type.READWRITE)
            .setRangeEnd(ByteString.copyFrom(new byte[1]))
            .build();

    private final CompatibilityLevel level;

    AuthQueries(CompatibilityLevel level) {
        this.level = level;
    }

    /** The permission that a read-only request needs; null for a request that writes. */
    @Nullable
    Requirement requirement(Message request) {
        if (request instanceof AuthUserGetRequest get) {
            return access -> access.user(get.getName());
        } else if (request instanceof AuthRoleGetRequest get) {
            return access -> access.role(get.getRole());
        } else if (request instanceof AuthStatusRequest) {
            return level.atLeast(CompatibilityLevel.V3_7) ? Requirement.NOTHING : Requirement.ROOT;
        }
        boolean lists = request instanceof AuthUserListRequest || request instanceof AuthRoleListRequest;
        return lists ? Requirement.ROOT : null;
    }

    Message answer(AuthState state, Message request, ResponseHeader header) throws MemberException {
        if (request instanceof AuthUserGetRequest get) {
            List<String> roles = state.rolesOf(get.getName());
            if (roles == null) {
                throw new MemberException(EtcdError.USER_NOT_FOUND);
            }
            return AuthUserGetResponse.newBuilder()
                    .setHeader(header)
                    .addAllRoles(roles)
                    .build();
        } else if (request instanceof AuthRoleGetRequest get) {
            List<Permission> permissions = state.permissionsOf(get.getRole());
            if (permissions == null) {
                throw new MemberException(EtcdError.ROLE_NOT_FOUND);
            }
            boolean everything = get.getRole().equals(AuthState.ROOT) && level.atLeast(CompatibilityLevel.V3_6);
            return AuthRoleGetResponse.newBuilder()
                    .setHeader(header)
                    .addAllPerm(everything ? List.of(EVERYTHING) : permissions)
                    .build();
        } else if (request instanceof AuthUserListRequest) {
            return AuthUserListResponse.newBuilder()
                    .setHeader(header)
                    .addAllUsers(state.users())
                    .build();
        } else if (request instanceof AuthRoleListRequest) {
            return AuthRoleListResponse.newBuilder()
                    .setHeader(header)
                    .addAllRoles(state.roles())
                    .build();
        }
        return AuthStatusResponse.newBuilder()
                .setHeader(header)
                .setEnabled(state.enabled())
                .setAuthRevision(state.revision())
                .build();
    }
}
