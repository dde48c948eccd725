package dev.quoin.compat.shipped;

import dev.quoin.itests.support.Ports;
import dev.quoin.itests.support.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** Runs the rows of one file in one directory, and goes on after a row that fails, so that one run shows all faults. */
final class Terminal implements AutoCloseable {
    /** A frame, also within a log's JSON, or the name of one of Java's exceptions outside a log. */
    static final Pattern STACK_TRACE = Pattern.compile("(\\t|\\\\t)at [\\w$./]+\\(|Exception in thread|NoClassDefFound"
            + "|^(?!\\{).*\\bjava\\.[a-z.]+\\.\\w+(Exception|Error)\\b");

    private static final Pattern PORT = Pattern.compile("\\$\\{?(PORT_\\w+)");
    private static final Pattern EXPORT = Pattern.compile("export (\\w+)=.*");
    private static final int OUTPUT_CHARS_MAX = 2_000;

    /** After this time a row counts as hung. {@code share-classes} needs over a minute of processor time, and shares two cores with other tests. */
    private static final Duration ROW_TIME_MAX = Duration.ofMinutes(10);

    private final Installation installation;
    private final Path directory;
    private final Path logs;
    private final Map<String, String> variables = new HashMap<>();
    private final Map<Row, Program> running = new LinkedHashMap<>();
    private final List<String> faults = new ArrayList<>();
    private int count;

    Terminal(Installation installation, Path directory) throws IOException {
        this.installation = installation;
        this.directory = Files.createDirectories(directory.resolve("work"));
        this.logs = directory.resolve("logs");
    }

    Path directory() {
        return directory;
    }

    /** Returns the faults. Whatever still runs at the end is stopped, the newest first. */
    List<String> run(List<Row> rows) throws IOException {
        for (Row row : rows) {
            if (installation.lacks(row.program()) || (installation.isTrimmed() && Row.LEFT_OUT.equals(row.trimmed()))) {
                continue;
            }
            try {
                run(row);
            } catch (AssertionError e) {
                // A program has hung or a member has not started, so the later rows would only wait.
                faults.add(row.line() + "\n  " + e.getMessage());
                return faults;
            }
        }
        List.copyOf(running.keySet()).reversed().forEach(this::stop);
        return faults;
    }

    private void run(Row row) throws IOException {
        String refusal = installation.isTrimmed() ? row.trimmed() : null;
        if (refusal != null) {
            check(row, start(row, row.line()), false, refusal);
            return;
        }
        switch (row.kind()) {
            case RIGHT -> check(row, start(row, row.line()), true, row.expected());
            case MISTAKE -> check(row, start(row, row.line()), false, row.expected());
            case PREPARATION -> prepare(row);
            case BACKGROUND -> {
                // With exec, a signal reaches the program itself.
                Program program = start(row, "exec env " + row.line());
                running.put(row, program);
                Pattern ready = Pattern.compile(row.expected());
                program.await(row.expected(), () -> ready.matcher(program.log()).find());
            }
            case STOP ->
                List.copyOf(running.keySet()).stream()
                        .filter(started -> started.line().contains(row.line()))
                        .forEach(this::stop);
        }
    }

    private void prepare(Row row) throws IOException {
        var export = EXPORT.matcher(row.line());
        if (export.matches()) {
            Program shell = start(row, row.line() + " && printf %s \"$" + export.group(1) + "\"");
            check(row, shell, true, row.expected());
            variables.put(export.group(1), shell.log());
        } else {
            check(row, start(row, row.line()), true, row.expected());
        }
    }

    private Program start(Row row, String line) throws IOException {
        PORT.matcher(row.line())
                .results()
                .forEach(port -> variables.computeIfAbsent(port.group(1), _ -> Integer.toString(Ports.free())));
        ProcessBuilder shell = installation.shell(line, directory);
        shell.environment().putAll(variables);
        Program program = Program.start(shell, logs.resolve(++count + ".log"));
        program.process().getOutputStream().close();
        return program;
    }

    private void check(Row row, Program program, boolean succeeds, String expected) {
        int status;
        try {
            status = program.awaitExit(ROW_TIME_MAX);
        } finally {
            end(program);
        }
        if ((status == 0) != succeeds) {
            fault(row, program, "exited with " + status);
        } else if (!Pattern.compile(expected, Pattern.MULTILINE | Pattern.DOTALL)
                .matcher(program.log())
                .find()) {
            fault(row, program, "did not print " + expected);
        }
        checkForStackTrace(row, program);
    }

    private void stop(Row row) {
        Program program = running.get(row);
        if (program != null) {
            program.stop();
            running.remove(row);
            checkForStackTrace(row, program);
        }
    }

    private void checkForStackTrace(Row row, Program program) {
        program.log()
                .lines()
                .filter(STACK_TRACE.asPredicate())
                .findFirst()
                .ifPresent(line -> fault(row, program, "printed a stack trace: " + line));
    }

    private void fault(Row row, Program program, String what) {
        String output = program.log();
        faults.add(row.line() + "\n  " + what + "\n"
                + output.substring(0, Math.min(output.length(), OUTPUT_CHARS_MAX))
                        .indent(4));
    }

    private static void end(Program program) {
        if (program.isAlive()) {
            program.process().descendants().forEach(ProcessHandle::destroyForcibly);
        }
        program.close();
    }

    @Override
    public void close() {
        running.values().forEach(Terminal::end);
    }
}
