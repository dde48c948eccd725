package dev.quoin.singleton;

import dev.quoin.client.Keys;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the setting {@code groups}. */
final class GroupNames {
    /** Each takes a lease and up to two watchers. */
    static final int GROUPS_MAX = 64;

    private static final Logger LOG = LoggerFactory.getLogger(GroupNames.class);

    /** Without a slash, so that no group's prefix holds another's keys, and without what a filter would have to escape. */
    private static final Pattern NAME = Pattern.compile("[\\w.-]{1,128}");

    private GroupNames() {}

    /** The usable names in lists with commas. The others are logged. */
    static Set<String> valid(String @Nullable [] lists) {
        Set<String> groups = new LinkedHashSet<>();
        for (String entry : (lists == null ? "" : String.join(",", lists)).split(",", -1)) {
            String name = entry.strip();
            if (name.isEmpty() || groups.contains(name)) {
                continue;
            }
            if (!NAME.matcher(name).matches()) {
                LOG.error(
                        "ignored the singleton group {}: a name has 1 to 128 letters, digits, '.', '_' or '-'",
                        Keys.quoted(Keys.of(name)));
            } else if (groups.size() == GROUPS_MAX) {
                LOG.error("ignored the singleton group {}: a framework has at most {} groups", name, GROUPS_MAX);
            } else {
                groups.add(name);
            }
        }
        if (groups.isEmpty()) {
            LOG.warn("{} names no group; set groups", SingletonConfig.PID);
        }
        return groups;
    }
}
