package dev.quoin.launcher.packaging;

import dev.quoin.launcher.flags.Refusal;
import dev.quoin.launcher.flags.Refusal.Form;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Selects the programs beside {@code bin/etcd} that a custom distribution has, and so the files that it leaves out. */
public final class ToolSelection {
    /** The paths in {@code lib} that only one tool uses. Building the class cache needs the other jars. */
    private static final Map<String, List<String>> LIBRARIES = Map.of(
            "etcdctl", List.of("lib/etcdctl.jar"),
            "etcd-operator", List.of("lib/operator.jar", "lib/operator"),
            "quoin-distribution", List.of("lib/packaging"),
            "etcdutl", List.of(),
            "etcdhelper", List.of(),
            "etcd-local-cluster", List.of(),
            "quoin", List.of());

    private final List<String> leftOut = new ArrayList<>();

    /** @param choice {@code all}, {@code none}, or comma-separated names of tools in the distribution {@code from} */
    public ToolSelection(Path from, String choice) throws Refusal {
        Set<String> unselected = new TreeSet<>(choice.equals("all") ? Set.of() : LIBRARIES.keySet());
        if (!choice.equals("all") && !choice.equals("none")) {
            for (String name : choice.strip().split("\\s*,\\s*", -1)) {
                if (!LIBRARIES.containsKey(name)) {
                    throw new Refusal(
                            Form.USAGE,
                            "there is no tool \"" + name + "\"; --tools takes all, none, or a list from "
                                    + new TreeSet<>(LIBRARIES.keySet()));
                }
                if (!Files.exists(from.resolve("bin").resolve(name))) {
                    throw new Refusal(
                            Form.USAGE, from + " has no tool " + name + "; begin with a distribution that has it");
                }
                unselected.remove(name);
            }
            // Both run etcdutl: for commands on files, and for restores.
            if (!unselected.contains("etcdctl") || !unselected.contains("etcd-operator")) {
                unselected.remove("etcdutl");
            }
        }
        if (unselected.containsAll(List.of("quoin", "etcd-operator"))) {
            leftOut.add("lib/archiver");
        }
        LIBRARIES.forEach((name, libraries) -> {
            if (unselected.contains(name)) {
                leftOut.add("bin/" + name);
                leftOut.add("bin/" + name + ".cmd");
                leftOut.addAll(libraries);
            }
        });
    }

    /** Whether a file, named from the distribution's root, belongs to a tool that was not chosen. */
    boolean leavesOut(String file) {
        return leftOut.stream().anyMatch(path -> file.equals(path) || file.startsWith(path + "/"));
    }
}
