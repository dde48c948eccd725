package dev.quoin.etcdctl.cli;

import dev.quoin.os.ToolCommand;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The commands that work on files, not on a cluster, are {@code bin/etcdutl}'s. */
public final class Etcdutl {
    private Etcdutl() {}

    /** A command that passes its options and arguments on. */
    public static void run(Terminal terminal, List<String> command, Arguments arguments, List<Option> options) {
        List<String> line = new ArrayList<>(command);
        line.addAll(arguments.repeat(options));
        line.add("--");
        line.addAll(arguments.positional());
        if (terminal.endsProcess()) {
            // A signal to this process alone must end the work too.
            Runtime.getRuntime().addShutdownHook(new Thread(Etcdutl::stop));
        }
        ToolCommand etcdutl = ToolCommand.of(Path.of(System.getProperty("quoin.home", ".")), "etcdutl", line);
        int code = terminal.execute(etcdutl.words(), etcdutl.variables());
        if (code != 0) {
            throw Exit.plain(code, "");
        }
    }

    private static void stop() {
        for (ProcessHandle child : ProcessHandle.current().children().toList()) {
            child.destroy();
            child.onExit().join();
        }
    }
}
