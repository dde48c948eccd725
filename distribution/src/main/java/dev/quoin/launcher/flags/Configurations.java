package dev.quoin.launcher.flags;

import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.Settings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The settings as Config Admin takes them: one map for each PID, with the flags' names as keys. Values are {@code
 * String}, {@code Long} (durations in milliseconds), {@code Boolean} and {@code String[]}. A flag whose default depends on
 * the level is left out where neither it nor a level was chosen: the member knows its level only once it has looked at its
 * directory.
 */
final class Configurations {
    static final String MEMBER = "dev.quoin.member";
    static final String ENDPOINT = "dev.quoin.endpoint";

    /** The letters of {@code flags.txt}. */
    static final Map<String, String> PIDS = Map.of("m", MEMBER, "e", ENDPOINT);

    /** Passed on only if it is given, because the member then counts entries as etcd does, and otherwise goes by their size. */
    private static final String CATCH_UP_ENTRIES = "snapshot-catchup-entries";

    private final Settings settings;

    Configurations(Settings settings) {
        this.settings = settings;
    }

    /** The maps, in the order of their PIDs. */
    Map<String, Map<String, Object>> build() throws Refusal {
        Map<String, Map<String, Object>> configurations = new TreeMap<>();
        for (Flag flag : settings.table().all()) {
            if (!settings.isSettled(flag)
                    || (flag.name().equals(CATCH_UP_ENTRIES) && !settings.isExplicit(CATCH_UP_ENTRIES))) {
                continue;
            }
            for (Map.Entry<String, String> place : flag.places().entrySet()) {
                Map<String, Object> configuration = configurations.computeIfAbsent(
                        PIDS.getOrDefault(place.getKey(), MEMBER), pid -> new TreeMap<>());
                put(configuration, flag, place.getValue());
            }
        }
        return configurations;
    }

    /** A deprecated name of a setting applies only if the current name is not given. */
    private void put(Map<String, Object> configuration, Flag flag, String property) {
        boolean olderName = !property.equals(flag.name());
        if (olderName && (!settings.isExplicit(flag.name()) || settings.isExplicit(property))) {
            return;
        }
        Object value = settings.value(flag);
        configuration.put(property, value instanceof List<?> list ? list.toArray(new String[0]) : value);
    }
}
