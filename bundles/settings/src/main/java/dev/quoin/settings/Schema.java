package dev.quoin.settings;

import dev.quoin.settings.flags.CommandFlag;
import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.FlagTable;
import dev.quoin.settings.flags.KeyNames;
import dev.quoin.settings.flags.Kind;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The keys of each of Quoin's configurations, from the tables of flags. */
final class Schema {
    static final String MEMBER = "dev.quoin.member";
    static final String ENDPOINT = "dev.quoin.endpoint";
    static final String MVCC = "dev.quoin.mvcc";
    static final String LOG = "dev.quoin.log";

    /** Its bundle reads it unchecked, because the offline tools run that bundle without this one. */
    static final String ENCRYPTION = "dev.quoin.encryption";

    static final String GATEWAY = "dev.quoin.proxy.gateway";
    static final String GRPC_PROXY = "dev.quoin.proxy.grpc";
    static final String V2_PROXY = "dev.quoin.proxy.v2";

    /** In the order of delivery: what a member reads as it starts comes before its own. */
    static final List<String> PIDS = List.of(LOG, MVCC, ENDPOINT, MEMBER, GATEWAY, GRPC_PROXY, V2_PROXY);

    private static final Map<String, String> PLACES = Map.of("e", ENDPOINT, "k", ENCRYPTION);

    private static final String V2_PROXY_FLAGS =
            "proxy(-.*)?|data-dir|initial-cluster|discovery(-proxy|-srv|-srv-name)?"
                    + "|(peer-)?(cert-file|key-file|trusted-ca-file|auto-tls)";

    private final FlagTable table = FlagTable.load();
    private final Map<String, Map<String, Key>> keys = new HashMap<>();

    Schema() {
        for (Flag flag : table.all()) {
            flag.places()
                    .forEach((letter, property) ->
                            keys(PLACES.getOrDefault(letter, MEMBER)).put(flag.name(), key(flag, property)));
            if (flag.name().matches(V2_PROXY_FLAGS)) {
                add(V2_PROXY, key(flag, flag.name()));
            }
        }
        Stream.of("compatibility-level", "enable-v2", "experimental-enable-v2v3", "v2-quota-bytes")
                .forEach(name -> add(ENDPOINT, key(table.get(name), name)));
        add(ENDPOINT, new Key("pprof-without-member", Kind.BOOL));
        add(MVCC, new Key("recent-values-mib", Kind.UINT32));
        add(MVCC, new Key("reread-values-mib", Kind.UINT32));
        List<String> levels = List.of("debug", "info", "warn", "error", "dpanic", "panic", "fatal");
        add(LOG, new Key("log-level", Kind.CHOICE, levels, false));
        addCommand(GATEWAY, "gateway");
        addCommand(GRPC_PROXY, "grpc-proxy");
        add(GRPC_PROXY, key(table.get("compatibility-level"), "compatibility-level"));
    }

    private static Key key(Flag flag, String property) {
        boolean millis = flag.kind() == Kind.DURATION || flag.help().startsWith("Milliseconds");
        return new Key(property, flag.kind(), flag.choices(), millis);
    }

    private void addCommand(String pid, String command) {
        CommandFlag.of(command).stream()
                .filter(flag -> flag.pid().equals("proxy"))
                .forEach(flag -> add(pid, new Key(flag.name(), flag.kind())));
    }

    private void add(String pid, Key key) {
        keys(pid).put(key.property(), key);
    }

    FlagTable table() {
        return table;
    }

    /** The keys of a PID by their names. */
    Map<String, Key> keys(String pid) {
        return keys.computeIfAbsent(pid, unused -> new TreeMap<>());
    }

    /** Whether {@code bin/etcd} accepts a flag of this name with a warning, and does not act on it. */
    boolean hasNoEffect(String name) {
        Flag flag = table.find(name);
        return flag != null && flag.status() == Flag.Status.IGNORED;
    }

    /** What to tell of a name that is no key of a PID. */
    String unknown(String pid, String name) {
        if (name.indexOf(0) >= 0) {
            return "the file seems to be in UTF-16; save it as UTF-8";
        }
        for (String other : Stream.concat(PIDS.stream(), Stream.of(ENCRYPTION)).toList()) {
            if (keys(other).containsKey(name)) {
                return "unknown key here; it belongs in " + other;
            }
        }
        if (table.find(name) != null) {
            return "unsupported key; only bin/etcd takes this flag";
        }
        String plain = name.toLowerCase(Locale.ROOT).replaceAll("[._]", "-").replaceFirst("^(-+|etcd-)", "");
        return keys(pid).keySet().stream()
                .filter(key -> Math.abs(key.length() - plain.length()) <= KeyNames.TYPOS_MAX)
                .min(Comparator.comparingInt(key -> KeyNames.distance(key, plain)))
                .filter(key -> KeyNames.distance(key, plain) <= KeyNames.TYPOS_MAX)
                .map(key -> "unknown key; did you mean " + key + "?")
                .orElse("unknown key");
    }
}
