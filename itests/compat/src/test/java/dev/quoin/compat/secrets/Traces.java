package dev.quoin.compat.secrets;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quoin.compat.secrets.WriteTrace.Written;
import dev.quoin.itests.support.Await;
import dev.quoin.itests.support.Distribution;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/** Runs the distribution's programs under strace, and finds the files to which they have written a secret. */
final class Traces implements AutoCloseable {
    private record Run(String program, Path trace, Program process) {}

    private final Path directory;
    private final List<Run> runs = new ArrayList<>();

    Traces(Path directory) throws IOException {
        this.directory = Files.createDirectories(directory);
    }

    /** Returns the command that starts a program of {@code bin}. Start the process once, before the next call. */
    List<String> command(String program) {
        List<String> words = new ArrayList<>(WriteTrace.strace(next(program)));
        words.add(Distribution.program(program).toString());
        return words;
    }

    /** Takes over the process that was started with the last command. */
    <T extends Program> T add(String program, T process) {
        runs.add(new Run(program, next(program), process));
        return process;
    }

    private Path next(String program) {
        return directory.resolve(runs.size() + "-" + program);
    }

    /** Starts a program. Its standard output is dropped, and its errors go to its log. */
    Program start(String program, Map<String, String> variables, List<String> arguments) throws IOException {
        ProcessBuilder command = new ProcessBuilder("sh", "-c", "exec \"$@\" >/dev/null", "sh");
        command.command().addAll(command(program));
        command.command().addAll(arguments);
        command.environment().putAll(variables);
        return add(program, Program.start(command, Path.of(next(program) + ".log")));
    }

    Set<String> programs() {
        return new TreeSet<>(runs.stream().map(Run::program).toList());
    }

    /**
     * Ends the processes, and returns a line for each secret in each file.
     *
     * @param secrets the bytes of each as characters, by its description
     */
    SortedSet<String> find(Map<String, String> secrets) throws IOException {
        SortedSet<String> found = new TreeSet<>();
        for (Run run : runs) {
            run.process().kill();
        }
        for (Run run : runs) {
            Await.until(
                    "the end of " + run.trace(),
                    () -> WriteTrace.isComplete(run.trace(), run.process().pid()));
            for (Written file : WriteTrace.read(run.trace())) {
                String content = content(file);
                String name = file.path + (file.deleted ? ", which was deleted" : "");
                secrets.forEach((what, secret) -> {
                    if (content.contains(secret)) {
                        found.add(name + ": " + what);
                    }
                });
            }
        }
        return found;
    }

    /** What no trace shows is read from the disk, and must still be there. */
    private static String content(Written file) throws IOException {
        StringBuilder content = new StringBuilder(file.content());
        List<String> unseen = new ArrayList<>(new TreeSet<>(file.copies));
        if (file.mapped) {
            unseen.add(file.path);
        }
        for (String path : unseen) {
            assertThat(Path.of(path)).as("what was written to " + file.path).exists();
            content.append(Files.readString(Path.of(path), ISO_8859_1));
        }
        return content.toString();
    }

    @Override
    public void close() {
        runs.forEach(run -> run.process().close());
    }
}
