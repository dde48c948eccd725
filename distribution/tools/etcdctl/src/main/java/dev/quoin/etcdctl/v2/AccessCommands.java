package dev.quoin.etcdctl.v2;

import com.google.gson.JsonObject;
import dev.quoin.etcdctl.cli.Arguments;
import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.Option;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** {@code user}, {@code role} and {@code auth}. */
final class AccessCommands {
    private AccessCommands() {}

    static List<Command<V2Client>> all() {
        Option roles = Option.value("roles", "", "Roles, separated by commas.");
        List<Option> permission = List.of(
                Option.value("path", "", "A key, or a prefix that ends with *."),
                Option.flag("read", "Select the read permission."),
                Option.flag("write", "Select the write permission."),
                Option.flag("readwrite,rw", "Select both the read and the write permission."));
        return List.of(
                new Command<>("user add", "NAME[:PASSWORD]", "Create a user.", client -> {
                    String[] parts = client.arguments.get(0).split(":", 2);
                    String password = parts.length == 2 ? parts[1] : client.terminal.password("New password: ");
                    put(client, "user", parts[0], "password", password);
                    client.terminal.println("User " + parts[0] + " created");
                }),
                new Command<>("user get", "NAME", "Print a user's roles.", client -> {
                    JsonObject user = client.call("GET", path("user", client.arguments.get(0)), null);
                    client.terminal.println("User: " + V2Client.string(user, "user"));
                    List<String> names = names(user, "role");
                    // etcdctl prints one more space for each role.
                    client.terminal.println("Roles: " + " ".repeat(names.size()) + String.join(" ", names));
                }),
                new Command<>("user list", "", "List the users.", client -> list(client, "user")),
                new Command<>("user remove", "NAME", "Delete a user.", client -> remove(client, "User")),
                new Command<>(
                        "user grant", "NAME", "Grant roles to a user.", client -> changeRoles(client, "grant"), roles),
                new Command<>(
                        "user revoke",
                        "NAME",
                        "Revoke roles from a user.",
                        client -> changeRoles(client, "revoke"),
                        roles),
                new Command<>("user passwd", "NAME", "Change a user's password.", client -> {
                    put(
                            client,
                            "user",
                            client.arguments.get(0),
                            "password",
                            client.terminal.password("New password: "));
                    client.terminal.println("Password updated");
                }),
                new Command<>("role add", "NAME", "Create a role.", AccessCommands::addRole),
                new Command<>("role get", "NAME", "Print a role's permissions.", AccessCommands::printRole),
                new Command<>("role list", "", "List the roles.", client -> list(client, "role")),
                new Command<>("role remove", "NAME", "Delete a role.", client -> remove(client, "Role")),
                new Command<>(
                        "role grant",
                        "NAME",
                        "Grant a role access to a path.",
                        client -> changePaths(client, "grant"),
                        permission),
                new Command<>(
                        "role revoke",
                        "NAME",
                        "Revoke a role's access to a path.",
                        client -> changePaths(client, "revoke"),
                        permission),
                new Command<>("auth enable", "", "Turn access control on.", client -> {
                    client.call("PUT", "/auth/enable", null);
                    client.terminal.println("Authentication Enabled");
                }),
                new Command<>("auth disable", "", "Turn access control off.", client -> {
                    client.call("DELETE", "/auth/enable", null);
                    client.terminal.println("Authentication Disabled");
                }));
    }

    private static void list(V2Client client, String kind) {
        names(client.call("GET", "/auth/" + kind + "s", null), kind).forEach(client.terminal::println);
    }

    /** A list holds names, or objects that have them. */
    private static List<String> names(JsonObject json, String kind) {
        return V2Client.elements(json, kind + "s").stream()
                .map(element ->
                        element instanceof JsonObject named ? V2Client.string(named, kind) : element.getAsString())
                .toList();
    }

    private static void remove(V2Client client, String kind) {
        client.call("DELETE", path(kind.toLowerCase(Locale.ROOT), client.arguments.get(0)), null);
        client.terminal.println(kind + " " + client.arguments.get(0) + " removed");
    }

    private static void changeRoles(V2Client client, String action) {
        if (client.arguments.list("roles").isEmpty()) {
            throw Exit.plain(Exit.ERROR, "No roles specified; please use `--roles`");
        }
        put(client, "user", client.arguments.get(0), action, client.arguments.list("roles"));
        client.terminal.println("User " + client.arguments.get(0) + " updated");
    }

    private static void addRole(V2Client client) {
        String name = client.arguments.get(0);
        if (names(client.call("GET", "/auth/roles", null), "role").contains(name)) {
            throw Exit.plain(Exit.ERROR, "Role " + name + " already exists");
        }
        client.call("PUT", path("role", name), Map.of("role", name));
        client.terminal.println("Role " + name + " created");
    }

    private static void printRole(V2Client client) {
        JsonObject role = client.call("GET", path("role", client.arguments.get(0)), null);
        client.terminal.println("Role: " + V2Client.string(role, "role"));
        for (String access : List.of("Read", "Write")) {
            client.terminal.println("KV " + access + ":");
            V2Client.strings(role.getAsJsonObject("permissions").getAsJsonObject("kv"), access.toLowerCase(Locale.ROOT))
                    .forEach(path -> client.terminal.println("\t" + path));
        }
    }

    private static void changePaths(V2Client client, String action) {
        Arguments arguments = client.arguments;
        String path = arguments.text("path");
        if (!path.startsWith("/") || path.matches(".*(//|/\\.\\.?(/|$)).*")) {
            throw Exit.plain(Exit.ERROR, "Give --path as an absolute path without //, . or ..");
        }
        if (Stream.of("read", "write", "readwrite").filter(arguments::on).count() != 1) {
            throw Exit.plain(Exit.ERROR, "Please specify exactly one of --read, --write or --readwrite");
        }
        String name = arguments.get(0);
        JsonObject before = client.call("GET", path("role", name), null);
        Map<String, List<String>> paths = Map.of(
                "read", arguments.on("write") ? List.of() : List.of(path),
                "write", arguments.on("read") ? List.of() : List.of(path));
        boolean unchanged =
                put(client, "role", name, action, Map.of("kv", paths)).equals(before);
        String note = unchanged ? "Role unchanged; already " + (action.equals("grant") ? "granted" : "revoked") : "";
        client.terminal.println(note + "Role " + name + " updated");
    }

    private static JsonObject put(V2Client client, String kind, String name, String field, Object value) {
        return client.call("PUT", path(kind, name), Map.of(kind, name, field, value));
    }

    private static String path(String kind, String name) {
        return "/auth/" + kind + "s/" + V2Client.escape(name);
    }
}
