package dev.quoin.etcdctl.v3;

import com.google.protobuf.Message;
import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.Option;
import dev.quoin.rpc.authpb.UserAddOptions;
import dev.quoin.rpc.etcdserverpb.AuthDisableRequest;
import dev.quoin.rpc.etcdserverpb.AuthEnableRequest;
import dev.quoin.rpc.etcdserverpb.AuthRoleAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthStatusRequest;
import dev.quoin.rpc.etcdserverpb.AuthStatusResponse;
import dev.quoin.rpc.etcdserverpb.AuthUserAddRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserChangePasswordRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserDeleteRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGetRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserGetResponse;
import dev.quoin.rpc.etcdserverpb.AuthUserGrantRoleRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserListRequest;
import dev.quoin.rpc.etcdserverpb.AuthUserListResponse;
import dev.quoin.rpc.etcdserverpb.AuthUserRevokeRoleRequest;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.grpc.etcdserverpb.AuthGrpc;
import io.grpc.MethodDescriptor;
import java.util.List;
import java.util.stream.Collectors;

/** {@code auth} and {@code user}. */
final class UserCommands {
    private static final String ROOT = "root";

    private UserCommands() {}

    static List<Command<Session>> all() {
        Option interactive =
                Option.flagOn("interactive", "Ask for the password twice; false reads it from standard input.");
        return List.of(
                new Command<>(
                        "auth enable", "", "Turn authentication on; the user root must exist.", UserCommands::enable),
                new Command<>("auth disable", "", "Turn authentication off.", session -> {
                    session.call(AuthGrpc.getAuthDisableMethod(), AuthDisableRequest.getDefaultInstance());
                    session.println("Authentication Disabled");
                }),
                new Command<>("auth status", "", "Print whether authentication is on.", session -> {
                    AuthStatusResponse status =
                            session.call(AuthGrpc.getAuthStatusMethod(), AuthStatusRequest.getDefaultInstance());
                    session.printer
                            .result(status)
                            .simple("Authentication Status: " + status.getEnabled() + "\nAuthRevision: "
                                    + status.getAuthRevision())
                            .print();
                }),
                new Command<>(
                        "user add",
                        "NAME[:PASSWORD]",
                        "Create a user.",
                        UserCommands::add,
                        interactive,
                        Option.value("new-user-password", "", "The user's password."),
                        Option.flag(
                                "no-password",
                                "Create a user who cannot log in with a password, such as for certificate authentication.")),
                new Command<>(
                        "user delete",
                        "NAME",
                        "Delete a user.",
                        session -> done(
                                session,
                                AuthGrpc.getUserDeleteMethod(),
                                AuthUserDeleteRequest.newBuilder()
                                        .setName(name(session))
                                        .build(),
                                "User " + name(session) + " deleted")),
                new Command<>(
                        "user get",
                        "NAME",
                        "Print a user's roles.",
                        UserCommands::get,
                        Option.flag("detail", "Also print the permissions of each role.")),
                new Command<>("user list", "", "List the users.", session -> {
                    AuthUserListResponse users = session.callLongRunning(
                            AuthGrpc.getUserListMethod(), AuthUserListRequest.getDefaultInstance());
                    session.printer
                            .result(users)
                            .simple(() -> users.getUsersList().forEach(session::println))
                            .print();
                }),
                new Command<>(
                        "user passwd", "NAME", "Change a user's password.", UserCommands::changePassword, interactive),
                new Command<>(
                        "user grant-role",
                        "NAME ROLE",
                        "Grant a role to a user.",
                        session -> done(
                                session,
                                AuthGrpc.getUserGrantRoleMethod(),
                                AuthUserGrantRoleRequest.newBuilder()
                                        .setUser(name(session))
                                        .setRole(session.arguments.get(1))
                                        .build(),
                                "Role " + session.arguments.get(1) + " is granted to user " + name(session))),
                new Command<>(
                        "user revoke-role",
                        "NAME ROLE",
                        "Revoke a role from a user.",
                        session -> done(
                                session,
                                AuthGrpc.getUserRevokeRoleMethod(),
                                AuthUserRevokeRoleRequest.newBuilder()
                                        .setName(name(session))
                                        .setRole(session.arguments.get(1))
                                        .build(),
                                "Role " + session.arguments.get(1) + " is revoked from user " + name(session))));
    }

    /** Creates the role root and grants it to the user root where that is missing. */
    private static void enable(Session session) {
        try {
            session.call(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
        } catch (Exit e) {
            if (!e.reason().endsWith("root user does not have root role")) {
                throw e;
            }
            session.call(
                    AuthGrpc.getRoleAddMethod(),
                    AuthRoleAddRequest.newBuilder().setName(ROOT).build());
            session.call(
                    AuthGrpc.getUserGrantRoleMethod(),
                    AuthUserGrantRoleRequest.newBuilder()
                            .setUser(ROOT)
                            .setRole(ROOT)
                            .build());
            session.call(AuthGrpc.getAuthEnableMethod(), AuthEnableRequest.getDefaultInstance());
        }
        session.println("Authentication Enabled");
    }

    private static void add(Session session) {
        boolean noPassword = session.arguments.on("no-password");
        String name = name(session);
        String password = noPassword ? "" : session.arguments.text("new-user-password");
        if (!noPassword && password.isEmpty()) {
            String[] parts = name.split(":", 2);
            if (parts.length == 2 && parts[0].isEmpty()) {
                throw Exit.badArguments("empty user name is not allowed");
            }
            name = parts[0];
            password = parts.length == 2 ? parts[1] : password(session);
        }
        AuthUserAddRequest request = AuthUserAddRequest.newBuilder()
                .setName(name)
                .setPassword(password)
                .setOptions(UserAddOptions.newBuilder().setNoPassword(noPassword))
                .build();
        done(session, AuthGrpc.getUserAddMethod(), request, "User " + name + " created");
    }

    private static void changePassword(Session session) {
        AuthUserChangePasswordRequest request = AuthUserChangePasswordRequest.newBuilder()
                .setName(name(session))
                .setPassword(password(session))
                .build();
        done(session, AuthGrpc.getUserChangePasswordMethod(), request, "Password updated");
    }

    private static String password(Session session) {
        if (!session.arguments.on("interactive")) {
            return session.terminal.readWord();
        }
        String password = session.terminal.password("Password of " + name(session) + ": ");
        if (password.isEmpty()) {
            throw Exit.badArguments("empty password");
        }
        if (!password.equals(
                session.terminal.password("Type password of " + name(session) + " again for confirmation: "))) {
            throw Exit.badArguments("given passwords are different");
        }
        return password;
    }

    private static void get(Session session) {
        AuthUserGetResponse user = session.callLongRunning(
                AuthGrpc.getUserGetMethod(),
                AuthUserGetRequest.newBuilder().setName(name(session)).build());
        if (!session.arguments.on("detail")) {
            String roles = user.getRolesList().stream().map(role -> " " + role).collect(Collectors.joining());
            session.printer
                    .result(user)
                    .simple("User: " + name(session) + "\nRoles:" + roles)
                    .print();
            return;
        }
        session.println("User: " + name(session));
        for (String role : user.getRolesList()) {
            session.println("");
            RoleCommands.get(session, role);
        }
    }

    static String name(Session session) {
        return session.arguments.get(0);
    }

    /** A call whose response is a header and nothing else. */
    static <Q, R extends Message> void done(Session session, MethodDescriptor<Q, R> method, Q request, String line) {
        R response = session.callLongRunning(method, request);
        session.printer
                .result(response)
                .simple(line)
                .fields(() -> session.printer.headerFields((ResponseHeader)
                        response.getField(response.getDescriptorForType().findFieldByName("header"))))
                .print();
    }
}
