package dev.quoin.launcher.flags;

import dev.quoin.settings.flags.Flag;
import dev.quoin.settings.flags.Settings;
import java.util.List;
import java.util.Map;
import java.util.Set;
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

    /** It exists only if it has a setting, because that turns encryption on. */
    static final String ENCRYPTION = "dev.quoin.encryption";

    /** The letters of {@code flags.txt}. */
    static final Map<String, String> PIDS = Map.of("m", MEMBER, "e", ENDPOINT, "k", ENCRYPTION);

    /** Passed on only if they are given. The member otherwise goes by the size of its entries, its store's default retention, and its disk's speed. */
    private static final Set<String> ONLY_IF_GIVEN =
            Set.of("snapshot-catchup-entries", "auto-compaction-retention", "backend-copy-rate");

    private final Settings settings;

    Configurations(Settings settings) {
        this.settings = settings;
    }

    /** The maps, in the order of their PIDs. */
    Map<String, Map<String, Object>> build() throws Refusal {
        Map<String, Map<String, Object>> configurations = new TreeMap<>();
        for (Flag flag : settings.table().all()) {
            if (!settings.isSettled(flag)
                    || (ONLY_IF_GIVEN.contains(flag.name()) && !settings.isExplicit(flag.name()))) {
                continue;
            }
            for (Map.Entry<String, String> place : flag.places().entrySet()) {
                Map<String, Object> configuration = configurations.computeIfAbsent(
                        PIDS.getOrDefault(place.getKey(), MEMBER), pid -> new TreeMap<>());
                put(configuration, flag, place.getValue());
            }
        }
        configurations.remove(ENCRYPTION, Map.of("encryption-key-file", ""));
        configurations.computeIfAbsent(MEMBER, pid -> new TreeMap<>()).put(Launch.STANDALONE, true);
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
