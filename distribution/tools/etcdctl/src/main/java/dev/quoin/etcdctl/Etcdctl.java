package dev.quoin.etcdctl;

import dev.quoin.etcdctl.cli.Exit;
import dev.quoin.etcdctl.cli.Terminal;
import dev.quoin.etcdctl.cli.Utf8;
import dev.quoin.etcdctl.v2.V2Commands;
import dev.quoin.etcdctl.v3.V3Commands;
import dev.quoin.gocompat.pem.Certificates;
import dev.quoin.os.FailureText;
import java.util.List;
import java.util.logging.LogManager;

/** The entry point. */
public final class Etcdctl {
    private Etcdctl() {}

    public static void main(String[] arguments) {
        // The libraries log with stack traces. What matters of it comes with the failed call.
        LogManager.getLogManager().reset();
        System.getProperties().putIfAbsent(Certificates.ACCEPT_PROPERTY, "true");
        Terminal terminal = Terminal.ofProcess();
        int code = run(Utf8.arguments(arguments), terminal);
        // Not exit: after a signal, the shutdown has begun and its hook waits for this thread.
        Runtime.getRuntime().halt(code);
    }

    /** Runs one command line and returns its exit code. */
    static int run(List<String> arguments, Terminal terminal) {
        try {
            String api = terminal.variable("ETCDCTL_API");
            if (api.isEmpty()) {
                api = terminal.level() < 4 ? "2" : "3";
            }
            switch (api) {
                case "3" -> V3Commands.run(arguments, terminal);
                case "2" -> V2Commands.run(arguments, terminal);
                default ->
                    throw Exit.plain(Exit.ERROR, "unsupported API version " + api + "; set ETCDCTL_API to 2 or 3");
            }
            terminal.flush();
            return 0;
        } catch (Exit exit) {
            terminal.report(exit);
            return exit.code();
        } catch (RuntimeException e) {
            terminal.report(Exit.error(Exit.ERROR, FailureText.of(e)));
            return Exit.ERROR;
        } catch (OutOfMemoryError e) {
            terminal.report(Exit.error(
                    Exit.ERROR,
                    "out of memory; ask for fewer keys, or raise the heap, for example with"
                            + " QUOIN_ETCDCTL_OPTS=-Xmx2g"));
            return Exit.ERROR;
        }
    }
}
