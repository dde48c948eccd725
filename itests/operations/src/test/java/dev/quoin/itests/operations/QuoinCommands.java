package dev.quoin.itests.operations;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quoin.ctl.quoin.Quoin;
import dev.quoin.itests.support.Output;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;

/** The commands of {@code bin/quoin}, without the process. */
final class QuoinCommands {
    private QuoinCommands() {}

    /** One at a time, because they print to this process's standard output. */
    static synchronized Output run(List<String> arguments) {
        PrintStream out = System.out;
        PrintStream err = System.err;
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        try (PrintStream both = new PrintStream(printed, true, UTF_8)) {
            System.setOut(both);
            System.setErr(both);
            int status = Quoin.commandLine().execute(arguments.toArray(String[]::new));
            return new Output(status, printed.toString(UTF_8));
        } finally {
            System.setOut(out);
            System.setErr(err);
        }
    }
}
