package dev.quoin.etcdctl.v2;

import com.google.gson.JsonObject;
import dev.quoin.etcdctl.cli.Command;
import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.Http;
import dev.quoin.etcdctl.cli.Option;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands on keys and directories. */
final class KeyCommands {
    private KeyCommands() {}

    static List<Command<V2Client>> all() {
        Option ttl =
                Option.value("ttl", "0", "Seconds until the key or directory expires; 0 means that it never expires.");
        Option sort = Option.flag("sort", "Sort by key.");
        Option quorum = Option.flag("quorum,q", "Confirm the read with a quorum of members, so that it is not stale.");
        Option recursive = Option.flag("recursive,r", "Include all keys and subdirectories of the directory.");
        Option afterIndex = Option.value("after-index", "0", "Watch for changes made after this index.");
        return List.of(
                new Command<>(
                        "set",
                        "KEY [VALUE...]",
                        "Write a key.",
                        client -> write(client, "PUT", conditions(client, "swap-with")),
                        ttl,
                        Option.value("swap-with-value", "", "Fail unless the key currently has this value."),
                        Option.value("swap-with-index", "0", "Fail unless the key was last modified at this index.")),
                new Command<>(
                        "mk",
                        "KEY [VALUE...]",
                        "Create a key; fail if it exists.",
                        client -> write(
                                client,
                                client.arguments.on("in-order") ? "POST" : "PUT",
                                client.arguments.on("in-order") ? "" : "prevExist=false"),
                        ttl,
                        Option.flag("in-order", "Create a numbered key in the directory KEY.")),
                new Command<>(
                        "update",
                        "KEY [VALUE...]",
                        "Change an existing key.",
                        client -> write(client, "PUT", "prevExist=true"),
                        ttl),
                new Command<>("get", "KEY [...]", "Read a key.", KeyCommands::get, sort, quorum),
                new Command<>(
                        "ls",
                        "[KEY...]",
                        "List a directory.",
                        KeyCommands::list,
                        sort,
                        recursive,
                        quorum,
                        Option.flag("p", "Append a slash to the names of directories.")),
                new Command<>(
                        "rm",
                        "KEY [...]",
                        "Delete a key or a directory.",
                        client -> delete(client, switches(client, "dir", "recursive") + conditions(client, "with")),
                        recursive,
                        Option.flag("dir", "Allow KEY to be an empty directory."),
                        Option.value("with-value", "", "Fail unless the key currently has this value."),
                        Option.value("with-index", "0", "Fail unless the key was last modified at this index.")),
                new Command<>(
                        "rmdir",
                        "KEY [...]",
                        "Delete an empty directory or a key.",
                        client -> delete(client, "dir=true")),
                new Command<>(
                        "mkdir",
                        "KEY [...]",
                        "Create a directory.",
                        client -> directory(client, "&prevExist=false"),
                        ttl),
                new Command<>(
                        "setdir",
                        "KEY [...]",
                        "Create a directory, replacing any key of the same name.",
                        client -> directory(client, ""),
                        ttl),
                new Command<>(
                        "updatedir",
                        "KEY [...]",
                        "Change a directory's TTL.",
                        client -> directory(client, "&prevExist=true"),
                        ttl),
                new Command<>(
                        "watch",
                        "KEY [...]",
                        "Wait for a key to change, and print the change.",
                        KeyCommands::watch,
                        afterIndex,
                        recursive,
                        Option.flag("forever,f", "Keep watching until interrupted.")),
                new Command<>(
                        "exec-watch",
                        "KEY PROGRAM [...]",
                        "Watch a key, and run a program each time it changes.",
                        KeyCommands::execWatch,
                        afterIndex,
                        recursive));
    }

    private static void write(V2Client client, String method, String query) {
        String value = client.arguments.count() > 1 ? client.arguments.get(1) : client.terminal.readAll();
        if (value.isEmpty() && client.arguments.count() == 1) {
            throw Exit.error(Exit.ERROR, " value required");
        }
        request(client, method, client.arguments.get(0), query, "value=" + V2Client.escape(value) + ttl(client))
                .print(client);
    }

    private static void directory(V2Client client, String condition) {
        KeyResponse response = request(client, "PUT", client.arguments.get(0), "dir=true" + condition, ttl(client));
        if (!isSimple(client)) {
            response.print(client);
        }
    }

    private static void delete(V2Client client, String query) {
        KeyResponse response = request(client, "DELETE", client.arguments.get(0), query, null);
        if (!response.isDirectory() || !isSimple(client)) {
            response.print(client);
        }
    }

    private static void get(V2Client client) {
        KeyResponse response = read(client, client.arguments.get(0), "");
        if (response.isDirectory()) {
            throw Exit.plain(Exit.ERROR, response.text("key") + ": is a directory");
        }
        response.print(client);
    }

    private static void list(V2Client client) {
        KeyResponse response = read(
                client, client.arguments.count() == 0 ? "/" : client.arguments.get(0), switches(client, "recursive"));
        if (!isSimple(client)) {
            response.print(client);
        } else if (response.isDirectory()) {
            printChildren(client, response.node());
        } else {
            client.terminal.println(response.text("key"));
        }
    }

    /** For completion: the entries of the directory that a partly typed key is in. Directories end with a slash. */
    static List<String> siblings(V2Client client, String typed) {
        if (client.wouldPrompt()) {
            return List.of();
        }
        String directory = typed.substring(0, typed.lastIndexOf('/') + 1);
        JsonObject node = request(client, "GET", directory, "sorted=true", null).node();
        return V2Client.objects(node, "nodes").stream()
                .map(child -> (typed.isEmpty() ? "/" : directory)
                        + V2Client.string(child, "key").replaceFirst("(?s).*/", "")
                        + (child.has("dir") ? "/" : ""))
                .filter(key -> key.chars().noneMatch(Character::isISOControl))
                .toList();
    }

    private static void printChildren(V2Client client, JsonObject directory) {
        for (JsonObject node : V2Client.objects(directory, "nodes")) {
            client.terminal.println(
                    V2Client.string(node, "key") + (node.has("dir") && client.arguments.on("p") ? "/" : ""));
            printChildren(client, node);
        }
    }

    private static KeyResponse read(V2Client client, String key, String query) {
        return request(
                client, "GET", key, query + switches(client, "quorum") + "sorted=" + client.arguments.on("sort"), null);
    }

    private static void watch(V2Client client) {
        follow(client, client.arguments.get(0), response -> {
            if (client.arguments.on("recursive")) {
                client.terminal.println("[" + response.action() + "] " + response.text("key"));
            }
            response.print(client);
            return client.arguments.on("forever");
        });
    }

    /** Either {@code KEY -- PROGRAM} or {@code -- PROGRAM KEY}. */
    private static void execWatch(V2Client client) {
        List<String> program = new ArrayList<>(client.arguments.positional());
        String key = program.remove(client.arguments.separator() > 0 ? 0 : program.size() - 1);
        follow(client, key, response -> {
            client.terminal.execute(
                    program,
                    Map.of(
                            "ETCD_WATCH_ACTION", response.action(),
                            "ETCD_WATCH_MODIFIED_INDEX", response.text("modifiedIndex"),
                            "ETCD_WATCH_KEY", response.text("key"),
                            "ETCD_WATCH_VALUE", response.text("value")));
            return true;
        });
    }

    /** Hands on each change of a key that is no directory, for as long as the listener asks for more. */
    private static void follow(V2Client client, String key, Predicate<KeyResponse> listener) {
        client.connect(true);
        client.terminal.untilInterrupted(() -> {
            long after = client.arguments.number("after-index");
            boolean more = true;
            while (more) {
                String query =
                        "?wait=true&" + switches(client, "recursive") + (after == 0 ? "" : "waitIndex=" + (after + 1));
                Http.Response answer = client.keys("GET", path(key) + query, null, true);
                if (answer.body().isEmpty() && answer.status() == 200) {
                    after = after == 0 ? answer.index() : after;
                    continue;
                }
                KeyResponse response = KeyResponse.of(answer);
                after = KeyResponse.number(response.node(), "modifiedIndex");
                more = response.isDirectory() || listener.test(response);
            }
        });
    }

    private static KeyResponse request(
            V2Client client, String method, String key, String query, @Nullable String form) {
        return KeyResponse.of(client.keys(method, path(key) + "?" + query, form, false));
    }

    /** A key cannot leave {@code /v2/keys} by {@code ..}. */
    private static String path(String key) {
        return Path.of("/" + V2Client.escape(key)).normalize().toString();
    }

    private static String ttl(V2Client client) {
        return client.arguments.number("ttl") > 0 ? "&ttl=" + client.arguments.number("ttl") : "";
    }

    private static String conditions(V2Client client, String prefix) {
        String value = client.arguments.text(prefix + "-value");
        long index = client.arguments.number(prefix + "-index");
        return (value.isEmpty() ? "" : "prevValue=" + V2Client.escape(value) + "&")
                + (index == 0 ? "" : "prevIndex=" + index);
    }

    private static String switches(V2Client client, String... names) {
        return Stream.of(names)
                .filter(client.arguments::on)
                .map(name -> name + "=true&")
                .collect(Collectors.joining());
    }

    private static boolean isSimple(V2Client client) {
        return client.arguments.text("output").equals("simple");
    }
}
