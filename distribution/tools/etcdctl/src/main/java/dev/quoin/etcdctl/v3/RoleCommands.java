package dev.quoin.etcdctl.v3;

import com.google.protobuf.ByteString;
import dev.quoin.client.Keys;
import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.GoText;
import dev.quoin.etcdctl.cli.Utf8;
import dev.quoin.etcdctl.output.Printer;
import dev.quoin.rpc.authpb.Permission;
import dev.quoin.rpc.etcdserverpb.AuthRoleAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleDeleteRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleGetRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleGetResponse;
import dev.quoin.rpc.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleListRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleListResponse;
import dev.quoin.rpc.etcdserverpb.AuthRoleRevokePermissionRequest;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** {@code role}. */
final class RoleCommands {
    private RoleCommands() {}

    static List<Command<Session>> all() {
        return List.of(
                new Command<>(
                        "role add",
                        "NAME",
                        "Create a role.",
                        session -> UserCommands.done(
                                session,
                                AuthGrpc.getRoleAddMethod(),
                                AuthRoleAddRequest.newBuilder()
                                        .setName(UserCommands.name(session))
                                        .build(),
                                "Role " + UserCommands.name(session) + " created")),
                new Command<>(
                        "role delete",
                        "NAME",
                        "Delete a role.",
                        session -> UserCommands.done(
                                session,
                                AuthGrpc.getRoleDeleteMethod(),
                                AuthRoleDeleteRequest.newBuilder()
                                        .setRole(UserCommands.name(session))
                                        .build(),
                                "Role " + UserCommands.name(session) + " deleted")),
                new Command<>(
                        "role get",
                        "NAME",
                        "Print a role's permissions.",
                        session -> get(session, UserCommands.name(session))),
                new Command<>("role list", "", "List the roles.", RoleCommands::list),
                new Command<>(
                        "role grant-permission",
                        "NAME read|write|readwrite KEY [RANGE_END...]",
                        "Grant a role access to a key or a range of keys.",
                        RoleCommands::grant,
                        KvCommands.PREFIX,
                        KvCommands.FROM_KEY),
                new Command<>(
                        "role revoke-permission",
                        "NAME KEY [RANGE_END...]",
                        "Revoke a role's access to a key or a range of keys.",
                        RoleCommands::revoke,
                        KvCommands.PREFIX,
                        KvCommands.FROM_KEY));
    }

    private static void list(Session session) {
        AuthRoleListResponse roles =
                session.callLongRunning(AuthGrpc.getRoleListMethod(), AuthRoleListRequest.getDefaultInstance());
        session.printer
                .result(roles)
                .simple(() -> roles.getRolesList().forEach(session::println))
                .fields(() -> {
                    session.printer.headerFields(roles.getHeader());
                    session.println(roles.getRolesList().stream()
                            .map(role -> " " + GoText.quote(role))
                            .collect(Collectors.joining("", "\"Roles\" :", "")));
                })
                .print();
    }

    static void get(Session session, String name) {
        AuthRoleGetResponse role = session.callLongRunning(
                AuthGrpc.getRoleGetMethod(),
                AuthRoleGetRequest.newBuilder().setRole(name).build());
        Printer printer = session.printer;
        printer.result(role)
                .simple(() -> {
                    session.println("Role " + name);
                    for (Permission.Type type : List.of(Permission.Type.READ, Permission.Type.WRITE)) {
                        session.println(type == Permission.Type.READ ? "KV Read:" : "KV Write:");
                        if (session.level >= 6 && name.equals("root") && role.getPermCount() == 0) {
                            session.println("\t[, <open ended>");
                        }
                        role.getPermList().stream()
                                .filter(one ->
                                        one.getPermType() == type || one.getPermType() == Permission.Type.READWRITE)
                                .forEach(one -> session.println("\t" + describe(one, session.level)));
                    }
                })
                .fields(() -> {
                    printer.headerFields(role.getHeader());
                    for (Permission permission : role.getPermList()) {
                        printer.field("PermType", " " + permission.getPermType());
                        printer.quotedField("Key", permission.getKey());
                        printer.quotedField("RangeEnd", permission.getRangeEnd());
                    }
                })
                .print();
    }

    private static String describe(Permission permission, int level) {
        String key = Utf8.text(permission.getKey());
        if (permission.getRangeEnd().isEmpty()) {
            return key;
        }
        boolean prefix =
                Keys.prefixEnd(permission.getKey()).equals(permission.getRangeEnd()) && (level < 6 || !key.isEmpty());
        return interval(key, permission.getRangeEnd()) + (prefix ? " (prefix " + key + ")" : "");
    }

    private static String interval(String key, ByteString end) {
        return "[" + key + ", " + (end.equals(Keys.UNBOUNDED) ? "<open ended>" : Utf8.text(end) + ")");
    }

    private static void grant(Session session) {
        int type = List.of("read", "write", "readwrite")
                .indexOf(session.arguments.get(1).toLowerCase(Locale.ROOT));
        if (type < 0) {
            throw Exit.badArguments("invalid permission type: " + session.arguments.get(1));
        }
        KeyRange range = range(session, 2);
        AuthRoleGrantPermissionRequest request = AuthRoleGrantPermissionRequest.newBuilder()
                .setName(UserCommands.name(session))
                .setPerm(Permission.newBuilder()
                        .setPermTypeValue(type)
                        .setKey(range.key())
                        .setRangeEnd(range.end()))
                .build();
        UserCommands.done(
                session, AuthGrpc.getRoleGrantPermissionMethod(), request, "Role " + request.getName() + " updated");
    }

    private static void revoke(Session session) {
        KeyRange range = range(session, 1);
        String key = session.arguments.get(1);
        AuthRoleRevokePermissionRequest request = AuthRoleRevokePermissionRequest.newBuilder()
                .setRole(UserCommands.name(session))
                .setKey(range.key())
                .setRangeEnd(range.end())
                .build();
        UserCommands.done(
                session,
                AuthGrpc.getRoleRevokePermissionMethod(),
                request,
                "Permission of " + (range.end().isEmpty() ? "key " + key : "range " + interval(key, range.end()))
                        + " is revoked from role " + request.getRole());
    }

    private static KeyRange range(Session session, int from) {
        KeyRange range =
                KeyRange.of(session.arguments, session.arguments.positional().subList(from, session.arguments.count()));
        return range.key().isEmpty() ? new KeyRange(Keys.UNBOUNDED, range.end()) : range;
    }
}
