package dev.quoin.ctl.limit;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quoin.ctl.Commands;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.shell.commands.TextTable;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Stored limits as tables, and as JSON with the names of {@code /quoin/limits}. */
final class LimitList {
    private final Consumer<String> warnings;
    private final TextTable prefixTable = new TextTable("PREFIX", "MAX KEYS", "MAX BYTES");
    private final TextTable userTable = new TextTable("USER", "REQUESTS PER SECOND", "WATCHERS");
    private final List<Prefix> prefixes = new ArrayList<>();
    private final List<User> users = new ArrayList<>();

    record Prefix(String prefix, long maxKeys, long maxBytes) {}

    record User(String user, long requestsPerSecond, long watchers) {}

    LimitList(Consumer<String> warnings) {
        this.warnings = warnings;
    }

    void addPrefix(KeyValue limit) {
        JsonObject json = valid(limit);
        if (json != null) {
            ByteString name = limit.getKey().substring(LimitKeys.PREFIXES.length());
            Prefix row = new Prefix(
                    Base64.getEncoder().encodeToString(name.toByteArray()), max(json, "keys"), max(json, "bytes"));
            prefixes.add(row);
            prefixTable.row(Commands.printable(name.toStringUtf8()), cell(row.maxKeys), cell(row.maxBytes));
        }
    }

    void addUser(KeyValue limit) {
        JsonObject json = valid(limit);
        if (json != null) {
            String name = limit.getKey().substring(LimitKeys.USERS.length()).toStringUtf8();
            User row = new User(name, max(json, "requestsPerSecond"), max(json, "watchers"));
            users.add(row);
            userTable.row(Commands.printable(name), cell(row.requestsPerSecond), cell(row.watchers));
        }
    }

    String json() {
        return new Gson().toJson(new TreeMap<>(Map.of("prefixes", prefixes, "users", users)));
    }

    String tables() {
        if (prefixes.isEmpty()) {
            return users.isEmpty() ? "No limits are set.\n" : userTable.toString();
        }
        return users.isEmpty() ? prefixTable.toString() : prefixTable + "\n" + userTable;
    }

    private @Nullable JsonObject valid(KeyValue limit) {
        JsonObject json = LimitKeys.parse(limit);
        if (json == null) {
            warnings.accept("quoin: members ignore the invalid limit "
                    + Commands.printable(limit.getKey().toStringUtf8()) + "; set it again or remove it");
        }
        return json;
    }

    private static long max(JsonObject json, String name) {
        return json.has(name) ? json.get(name).getAsLong() : 0;
    }

    private static String cell(long max) {
        return max == 0 ? "none" : Long.toString(max);
    }
}
