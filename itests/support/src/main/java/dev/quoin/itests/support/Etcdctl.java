package dev.quoin.itests.support;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The real {@code etcdctl}, with API 3. */
public final class Etcdctl {

    private Etcdctl() {}

    /** Runs a command that must succeed; what it printed. */
    public static String print(String... arguments) throws IOException {
        return Program.output(process(arguments));
    }

    /** Runs a command with something to read on its standard input. */
    public static Output run(String input, String... arguments) throws IOException {
        return Program.run(process(arguments), input);
    }

    /** A command that is not started yet. What the caller's shell says to {@code etcdctl} does not reach it. */
    public static ProcessBuilder process(String... arguments) {
        List<String> command = new ArrayList<>(List.of(SystemEtcd.CLIENT.toString()));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCDCTL_"));
        builder.environment().put("ETCDCTL_API", "3");
        return builder;
    }
}
