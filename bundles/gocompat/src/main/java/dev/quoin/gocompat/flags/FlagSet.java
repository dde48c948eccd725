package dev.quoin.gocompat.flags;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The flags of a command, by their spellings. */
public final class FlagSet {
    /**
     * A flag.
     *
     * @param spellings with their dashes; values are reported under the first
     * @param isSwitch whether it takes a value only behind {@code =}
     */
    public record Flag(List<String> spellings, boolean isSwitch) {}

    private final Map<String, Flag> flags = new HashMap<>();

    public FlagSet(List<Flag> all) {
        all.forEach(flag -> flag.spellings().forEach(spelling -> flags.putIfAbsent(spelling, flag)));
    }

    @Nullable
    Flag find(String spelling) {
        return flags.get(spelling);
    }

    /** The flag that a word such as {@code -ttl=5} names. Go's own flag package takes any name with one dash or two. */
    @Nullable
    Flag findWithAnyDashes(String word) {
        if (!word.startsWith("-")) {
            return null;
        }
        String name = word.substring(word.startsWith("--") ? 2 : 1).split("=", 2)[0];
        return name.startsWith("-") ? null : find((name.length() == 1 ? "-" : "--") + name);
    }
}
