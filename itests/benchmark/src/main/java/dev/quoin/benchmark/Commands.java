package dev.quoin.benchmark;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Runs other programs to their end. */
final class Commands {

    private Commands() {}

    /** What a command prints; it must succeed. */
    static String output(List<String> command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(command + " failed: " + output);
        }
        return output;
    }

    /** A command bound to processors. */
    static List<String> on(String cpus, List<String> command) {
        List<String> bound = new ArrayList<>(List.of("taskset", "-c", cpus));
        bound.addAll(command);
        return bound;
    }
}
