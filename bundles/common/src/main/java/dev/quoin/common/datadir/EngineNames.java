package dev.quoin.common.datadir;

import java.util.Collection;

/** The rule for a storage engine's name, wherever a user gives one: letter case and surrounding spaces do not matter. */
public final class EngineNames {
    private EngineNames() {}

    /** Returns whether two names mean the same engine. */
    public static boolean same(String one, String other) {
        return one.strip().equalsIgnoreCase(other.strip());
    }

    /** Returns the name as its installed engine spells it, or as it was written if there is no such engine. */
    public static String spelled(String written, Collection<String> installed) {
        String name = written.strip();
        return installed.contains(name)
                ? name
                : installed.stream()
                        .filter(engine -> same(engine, name))
                        .findFirst()
                        .orElse(name);
    }
}
