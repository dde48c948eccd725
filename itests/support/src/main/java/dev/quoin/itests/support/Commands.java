package dev.quoin.itests.support;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Runs {@code etcdctl} and remembers which of its commands were run. One thread. */
public final class Commands {

    /** Their names have a second word. */
    private static final Set<String> GROUPS = Set.of("member", "endpoint", "snapshot", "alarm", "check", "lease");

    /** What is said of a request that met no leader, or whose answer went with one. */
    private static final Pattern BETWEEN_LEADERS =
            Pattern.compile("etcdserver: (?:no leader|leader changed|request timed out)|context deadline exceeded");

    private static final Pattern RETRY = Pattern.compile(".*retrying of unary invoker failed.*\n");

    private final Set<String> run = new TreeSet<>();

    public Output run(String endpoints, String... command) throws IOException {
        run.add(name(List.of(command)));
        List<String> all = new ArrayList<>(List.of("--endpoints=" + endpoints));
        all.addAll(List.of(command));
        return Etcdctl.run("", all.toArray(String[]::new));
    }

    /** Runs a command that must succeed, again where it came between two leaders; what it printed. */
    public String print(String endpoints, String... command) throws IOException {
        List<Output> outputs = new ArrayList<>();
        Await.until(Await.LIMIT, () -> String.join(" ", command) + ": " + outputs, () -> {
            Output output = run(endpoints, command);
            outputs.add(0, output);
            return output.status() == 0
                    || !BETWEEN_LEADERS.matcher(output.text()).find();
        });
        Output last = outputs.get(0);
        if (last.status() != 0) {
            throw new IOException("etcdctl " + String.join(" ", command) + " failed: " + last.text());
        }
        return withoutRetries(last.text());
    }

    /** How often {@code etcdctl} tries again is a matter of time. */
    public static String withoutRetries(String text) {
        return RETRY.matcher(text).replaceAll("");
    }

    /** The names of all commands that were run. */
    public Set<String> run() {
        return Set.copyOf(run);
    }

    /** A command's name: its first word that is no option, or its first two. */
    public static String name(List<String> command) {
        List<String> words =
                command.stream().filter(word -> !word.startsWith("-")).toList();
        return GROUPS.contains(words.get(0)) ? words.get(0) + " " + words.get(1) : words.get(0);
    }
}
