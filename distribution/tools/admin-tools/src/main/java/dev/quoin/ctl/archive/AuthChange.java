package dev.quoin.ctl.archive;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** A change of users, roles or authentication, in the words of the {@code etcdctl} command that makes it. */
record AuthChange(String kind, String action, String arguments) {

    /** Null for any other request. */
    static @Nullable AuthChange of(InternalRaftRequest request) {
        if (request.hasAuthEnable() || request.hasAuthDisable()) {
            return new AuthChange("auth", request.hasAuthEnable() ? "enable" : "disable", "");
        }
        AuthChange user = ofUser(request);
        return user == null ? ofRole(request) : user;
    }

    private static @Nullable AuthChange ofUser(InternalRaftRequest request) {
        if (request.hasAuthUserAdd()) {
            return new AuthChange("user", "add", request.getAuthUserAdd().getName());
        }
        if (request.hasAuthUserDelete()) {
            return new AuthChange("user", "delete", request.getAuthUserDelete().getName());
        }
        if (request.hasAuthUserChangePassword()) {
            return new AuthChange(
                    "user", "passwd", request.getAuthUserChangePassword().getName());
        }
        if (request.hasAuthUserGrantRole()) {
            var grant = request.getAuthUserGrantRole();
            return new AuthChange("user", "grant-role", grant.getUser() + " " + grant.getRole());
        }
        if (request.hasAuthUserRevokeRole()) {
            var revoke = request.getAuthUserRevokeRole();
            return new AuthChange("user", "revoke-role", revoke.getName() + " " + revoke.getRole());
        }
        return null;
    }

    private static @Nullable AuthChange ofRole(InternalRaftRequest request) {
        if (request.hasAuthRoleAdd()) {
            return new AuthChange("role", "add", request.getAuthRoleAdd().getName());
        }
        if (request.hasAuthRoleDelete()) {
            return new AuthChange("role", "delete", request.getAuthRoleDelete().getRole());
        }
        if (request.hasAuthRoleGrantPermission()) {
            var grant = request.getAuthRoleGrantPermission();
            var permission = grant.getPerm();
            return new AuthChange(
                    "role",
                    "grant-permission",
                    grant.getName() + " " + permission.getPermType().name().toLowerCase(Locale.ROOT) + " "
                            + range(permission.getKey(), permission.getRangeEnd()));
        }
        if (request.hasAuthRoleRevokePermission()) {
            var revoke = request.getAuthRoleRevokePermission();
            return new AuthChange(
                    "role", "revoke-permission", revoke.getRole() + " " + range(revoke.getKey(), revoke.getRangeEnd()));
        }
        return null;
    }

    private static String range(ByteString key, ByteString end) {
        return key.toStringUtf8() + (end.isEmpty() ? "" : " " + end.toStringUtf8());
    }

    /** The command without its first word. */
    String text() {
        return arguments.isEmpty() ? action : action + " " + arguments;
    }
}
