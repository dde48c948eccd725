package dev.quoin.launcher.update;

import dev.quoin.launcher.flags.Refusal;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Tells how to start a member that one of its installed or updated bundles ends or blocks.
 *
 * @param directories where the member keeps such jars
 */
public record PluginAdvice(List<Path> directories) {
    /** Adds the advice to an error, if there are such jars. */
    public String addTo(String error) {
        String places = directories.stream()
                .filter(PluginAdvice::hasJars)
                .map(Path::toString)
                .collect(Collectors.joining(" and "));
        return places.isEmpty()
                ? error
                : error + "; if a plugin keeps the member from starting, move its jar out of " + places
                        + ", and start again (see docs/recovery.md)";
    }

    private static boolean hasJars(Path directory) {
        try {
            return !AddedBundles.jars(directory).isEmpty();
        } catch (Refusal unreadable) {
            return false;
        }
    }
}
