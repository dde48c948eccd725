package dev.quoin.ctl.limit;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import com.google.protobuf.ByteString;
import dev.quoin.ctl.Commands;
import dev.quoin.ctl.limit.LimitPages.PrefixUse;
import dev.quoin.ctl.limit.LimitPages.UserUse;
import dev.quoin.rpc.mvccpb.KeyValue;
import dev.quoin.shell.commands.TextTable;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Stored limits and their use as tables, and as JSON with the names of {@code /quoin/limits}. */
final class LimitList {
    /** For a use that no member has reported. */
    private static final String UNKNOWN = "-";

    private final Consumer<String> warnings;
    private final LimitPages pages;
    private final List<Prefix> prefixes = new ArrayList<>();
    private final List<User> users = new ArrayList<>();
    private final TextTable prefixTable = new TextTable("PREFIX", "MAX KEYS", "MAX BYTES", "KEYS", "BYTES");
    private @Nullable Defaults defaults;

    record Prefix(
            String prefix,
            long maxKeys,
            long maxBytes,
            @Nullable Long keys,
            @Nullable Long bytes) {}

    record User(String user, long requestsPerSecond, long watchers) {}

    record Defaults(long requestsPerSecond, long watchers) {}

    LimitList(Consumer<String> warnings, LimitPages pages) {
        this.warnings = warnings;
        this.pages = pages;
    }

    void addPrefix(KeyValue limit) {
        JsonObject json = valid(limit);
        if (json != null) {
            ByteString name = limit.getKey().substring(LimitKeys.PREFIXES.length());
            String encoded = Base64.getEncoder().encodeToString(name.toByteArray());
            PrefixUse use = pages.prefixes.get(encoded);
            Prefix row = new Prefix(
                    encoded,
                    max(json, "keys", 0),
                    max(json, "bytes", 0),
                    use == null ? null : use.keys(),
                    use == null ? null : use.bytes());
            prefixes.add(row);
            prefixTable.row(
                    Commands.printable(name.toStringUtf8()),
                    cell(row.maxKeys),
                    cell(row.maxBytes),
                    use == null ? UNKNOWN : Long.toString(use.keys()),
                    use == null ? UNKNOWN : Long.toString(use.bytes()));
        }
    }

    /** To be called before {@link #addUser}. */
    void setDefaults(KeyValue limit) {
        JsonObject json = valid(limit);
        if (json != null) {
            defaults = new Defaults(max(json, "requestsPerSecond", 0), max(json, "watchers", 0));
        }
    }

    void addUser(KeyValue limit) {
        JsonObject json = valid(limit);
        if (json != null) {
            users.add(new User(
                    limit.getKey().substring(LimitKeys.USERS.length()).toStringUtf8(),
                    max(json, "requestsPerSecond", defaults == null ? 0 : defaults.requestsPerSecond),
                    max(json, "watchers", defaults == null ? 0 : defaults.watchers)));
        }
    }

    boolean limitsUsers() {
        return defaults != null || !users.isEmpty();
    }

    /** The users with a limit of their own. */
    List<String> userNames() {
        return users.stream().map(User::user).toList();
    }

    String json() {
        Map<String, Object> all = new TreeMap<>(Map.of("prefixes", prefixes, "users", users));
        if (defaults != null) {
            all.put("default", defaults);
        }
        if (limitsUsers()) {
            all.put("use", use());
        }
        return new Gson().toJson(all);
    }

    String tables() {
        if (prefixes.isEmpty()) {
            return limitsUsers() ? userTable() : "No limits are set.\n";
        }
        return limitsUsers() ? prefixTable + "\n" + userTable() : prefixTable.toString();
    }

    private List<UserUse> use() {
        return pages.users.values().stream()
                .sorted(Comparator.comparing(UserUse::user))
                .toList();
    }

    private String userTable() {
        TextTable table = new TextTable("USER", "REQUESTS PER SECOND", "WATCHERS", "RECENT RATE", "OPEN WATCHERS");
        users.forEach(user -> row(table, user.user, cell(user.requestsPerSecond), cell(user.watchers)));
        if (defaults != null) {
            table.row("(default)", cell(defaults.requestsPerSecond), cell(defaults.watchers), "", "");
            List<String> own = userNames();
            use().stream()
                    .filter(use -> !own.contains(use.user()))
                    .forEach(use -> row(table, use.user(), "default", "default"));
        }
        return table.toString();
    }

    private void row(TextTable table, String user, String rate, String watchers) {
        UserUse use = pages.users.get(user);
        table.row(
                Commands.printable(user),
                rate,
                watchers,
                use == null ? UNKNOWN : String.format(Locale.ROOT, "%.1f", use.requestsPerSecond()),
                use == null ? UNKNOWN : Long.toString(use.watchers()));
    }

    private @Nullable JsonObject valid(KeyValue limit) {
        JsonObject json = LimitKeys.parse(limit);
        if (json == null) {
            warnings.accept("members ignore the invalid limit "
                    + Commands.printable(limit.getKey().toStringUtf8()) + "; set it again or remove it");
        }
        return json;
    }

    private static long max(JsonObject json, String name, long otherwise) {
        return json.has(name) ? json.get(name).getAsLong() : otherwise;
    }

    private static String cell(long max) {
        return max == 0 ? "none" : Long.toString(max);
    }
}
