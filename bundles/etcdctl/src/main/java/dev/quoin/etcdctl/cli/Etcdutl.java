package dev.quoin.etcdctl.cli;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** The commands that work on files, not on a cluster, are {@code bin/etcdutl}'s. */
public final class Etcdutl {
    private Etcdutl() {}

    /** A command that passes its options and arguments on. */
    public static void run(Terminal terminal, List<String> command, Arguments arguments, List<Option> options) {
        List<String> line = new ArrayList<>();
        line.add(
                Path.of(System.getProperty("quoin.home", "."), "bin", "etcdutl").toString());
        line.addAll(command);
        line.addAll(arguments.repeat(options));
        line.add("--");
        line.addAll(arguments.positional());
        int code = terminal.execute(line, Map.of());
        if (code != 0) {
            throw Exit.plain(code, "");
        }
    }
}
