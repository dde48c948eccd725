package dev.quoin.compat.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Program;
import java.io.IOException;

/** Runs a command as a person would: copied from a message into a shell that has the distribution's programs. */
final class PrintedCommand {
    private PrintedCommand() {}

    /** Runs the text from {@code start} to the end of its line, which must succeed, and returns what it printed. */
    static String run(String message, String start) throws IOException {
        assertThat(message).contains(start);
        String command =
                message.substring(message.indexOf(start)).lines().findFirst().orElseThrow();
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", command);
        shell.environment().merge("PATH", Distribution.HOME.resolve("bin").toString(), (path, bin) -> bin + ":" + path);
        return Program.output(shell);
    }
}
