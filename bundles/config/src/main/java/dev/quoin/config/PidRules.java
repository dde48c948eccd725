package dev.quoin.config;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which PIDs the cluster may set.
 *
 * <p>A PID may be that of a nested class, or a targeted one. A PID that is denied, or that a deployment configures, is
 * left alone with all its targets, even if its value is forced.
 */
final class PidRules {
    private static final int LENGTH_MAX = 200;
    private static final String NAME = "[\\p{L}\\p{N}_$-]+(\\.[\\p{L}\\p{N}_$-]+)*";

    /** A targeted PID adds {@code |BSN}, {@code |BSN|VERSION} or {@code |BSN|VERSION|LOCATION} (Compendium §104.3.2). */
    private static final String TARGET = "(\\|" + NAME + "(\\|" + NAME + "(\\|[\\p{Graph}&&[^~]]+)?)?)?";

    private static final Pattern PID = Pattern.compile(NAME + TARGET + "(~" + NAME + "([:@]" + NAME + ")*)?");

    private final List<String> denied;

    /** @param lists patterns, in lists with commas */
    PidRules(String @Nullable [] lists) {
        String all = lists == null ? "" : String.join(",", lists);
        denied = Stream.of(all.toLowerCase(Locale.ROOT).split("[,\\s]+", -1)).toList();
    }

    /** Case is ignored, because Config Admin may keep its files on a file system that ignores it. */
    void check(String pid) throws InvalidConfigurationException {
        if (pid.length() > LENGTH_MAX || !PID.matcher(pid).matches()) {
            throw new InvalidConfigurationException("the key must end in PID, PID|BUNDLE or FACTORY~NAME: at most "
                    + LENGTH_MAX + " letters, digits, '_', '$' and '-', with single dots between them");
        }
        String name = pid.toLowerCase(Locale.ROOT);
        for (String pattern : denied) {
            if (matches(pattern, name) || matches(pattern, name.replaceFirst("\\|[^~]*", ""))) {
                throw new InvalidConfigurationException("the cluster may not set this PID, because it matches "
                        + pattern + " in the setting denied-pids; delete the key, or change that setting");
            }
        }
    }

    private static boolean matches(String pattern, String name) {
        return pattern.endsWith("*")
                ? name.startsWith(pattern.substring(0, pattern.length() - 1))
                : name.equals(pattern) || name.startsWith(pattern + "~") || name.startsWith(pattern + "|");
    }
}
