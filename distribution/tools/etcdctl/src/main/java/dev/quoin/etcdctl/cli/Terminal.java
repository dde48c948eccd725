package dev.quoin.etcdctl.cli;

import com.google.protobuf.ByteString;
import dev.quoin.api.release.Releases;
import dev.quoin.os.BlockingInput;
import dev.quoin.os.BlockingOutput;
import dev.quoin.os.SystemErrors;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.Console;
import java.io.FileDescriptor;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The standard streams, environment and signals of one run. */
public final class Terminal {
    private static final int INPUT_BYTES_MAX = 256 << 20;
    private static final long REDRAW_NANOS = 100_000_000;

    private final InputStream in;
    private final OutputStream out;
    private final OutputStream err;
    private final Map<String, String> variables;
    private final CompletableFuture<Boolean> interrupted = new CompletableFuture<>();
    private boolean process;
    private boolean interactive;
    private boolean progressShown;
    private long drawn;

    public Terminal(InputStream in, OutputStream out, OutputStream err, Map<String, String> variables) {
        this.in = in;
        this.out = out;
        this.err = err;
        this.variables = variables;
        this.interactive = variables.containsKey("QUOIN_TERMINAL");
    }

    public static Terminal ofProcess() {
        Terminal terminal = new Terminal(
                new BufferedInputStream(BlockingInput.of(FileDescriptor.in)),
                new BufferedOutputStream(BlockingOutput.of(FileDescriptor.out), 1 << 16),
                BlockingOutput.of(FileDescriptor.err),
                System.getenv());
        terminal.process = true;
        return terminal;
    }

    /** The process's terminal for a tool that writes its standard output itself. Prompts go to standard error. */
    public static Terminal forPrompts() {
        Terminal terminal = new Terminal(System.in, System.err, System.err, System.getenv());
        terminal.process = true;
        return terminal;
    }

    /** Empty where it is not set. */
    public String variable(String name) {
        return variables.getOrDefault(name, "");
    }

    public Map<String, String> variables() {
        return variables;
    }

    /** The minor version of the etcdctl whose output is imitated. */
    public int level() {
        String level = variable("QUOIN_ETCDCTL_LEVEL");
        if (!level.matches("(3\\.[3-7])?")) {
            throw Exit.error(Exit.ERROR, "QUOIN_ETCDCTL_LEVEL must be one of 3.3, 3.4, 3.5, 3.6 and 3.7");
        }
        return level.isEmpty() ? 5 : Integer.parseInt(level.substring("3.".length()));
    }

    public String version() {
        return List.of(Releases.V3_3, Releases.V3_4, Releases.V3_5, Releases.V3_6, Releases.V3_7)
                .get(level() - 3);
    }

    public void println(String line) {
        write(Utf8.bytes(line + "\n"));
    }

    public synchronized void write(ByteString bytes) {
        try {
            bytes.writeTo(out);
        } catch (IOException e) {
            throw outputFailed(e);
        }
    }

    /** Prints a value as one line of JSON, without holding that text. */
    public synchronized void printJson(@Nullable Object value) {
        try {
            new JsonWriter(out).write(value);
            out.write('\n');
        } catch (IOException e) {
            throw outputFailed(e);
        }
    }

    public synchronized void flush() {
        try {
            endProgress();
            out.flush();
        } catch (IOException e) {
            throw outputFailed(e);
        }
    }

    /** A closed pipe ends a Go program silently, by SIGPIPE. */
    private static Exit outputFailed(IOException e) {
        return SystemErrors.isBrokenPipe(e)
                ? Exit.plain(141, "")
                : Exit.error(Exit.ERROR, "write /dev/stdout: " + e.getMessage());
    }

    public synchronized void warn(String line) {
        endProgress();
        printError(line + "\n");
    }

    private void printError(String text) {
        try {
            Utf8.bytes(text).writeTo(err);
        } catch (IOException e) {
            interactive = false;
        }
    }

    public void report(Exit exit) {
        try {
            flush();
        } catch (Exit output) {
            // The first failure is the one to report.
            interactive = false;
        }
        warnOfCause(exit);
        if (!exit.reason().isEmpty()) {
            warn(String.valueOf(exit.getMessage()));
        }
        if (interactive && !exit.hint().isEmpty()) {
            warn("Hint: " + exit.hint());
        }
    }

    /** Prints what went wrong underneath a failure, if that is known. */
    public void warnOfCause(Exit exit) {
        if (!exit.detail().isEmpty()) {
            warn("Warning: " + exit.detail());
        }
    }

    /** Shows a progress bar on a terminal, or only the label where the total is not known. */
    public synchronized void progress(String label, long done, long total) {
        if (!interactive || (progressShown && System.nanoTime() - drawn < REDRAW_NANOS)) {
            return;
        }
        int percent = total <= 0 ? 0 : (int) Math.min(100, 100 * done / total);
        String bar = "[" + "#".repeat(percent / 4) + " ".repeat(25 - percent / 4) + "] " + percent + "% ";
        printError("\r\033[K" + (total > 0 ? bar : "") + label);
        progressShown = true;
        drawn = System.nanoTime();
    }

    private void endProgress() {
        if (progressShown) {
            progressShown = false;
            printError("\r\033[K");
        }
    }

    /** The next line without its end, or null at the end of the input. As in Go, a line must end with a newline. */
    public @Nullable String readLine() {
        String line = read('\n');
        return line.endsWith("\n") ? line.substring(0, line.length() - 1) : null;
    }

    /** The first word of the next line. */
    public String readWord() {
        return read('\n').strip().split("\\s", -1)[0];
    }

    /** The rest of the input. */
    public String readAll() {
        return read(-1);
    }

    private String read(int last) {
        flush();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            for (int b = in.read(); b >= 0; b = b == last ? -1 : in.read()) {
                if (bytes.size() == INPUT_BYTES_MAX) {
                    throw Exit.error(Exit.INVALID_INPUT, "the input is longer than 256 MiB");
                }
                bytes.write(b);
            }
        } catch (IOException e) {
            throw Exit.error(Exit.INVALID_INPUT, "read /dev/stdin: " + e.getMessage());
        }
        return Utf8.text(ByteString.copyFrom(bytes.toByteArray()));
    }

    /** Asks without echo on a terminal; reads one line otherwise. */
    @SuppressWarnings("SystemConsoleNull") // bin/etcdctl asks for the console that is null without a terminal
    public String password(String prompt) {
        write(Utf8.bytes(prompt));
        flush();
        Console console = process ? System.console() : null;
        if (console != null) {
            char[] typed = console.readPassword();
            return typed == null ? "" : new String(typed);
        }
        String line = read('\n').replaceFirst("\r?\n\\z", "");
        println("");
        return line;
    }

    /** From this call on, SIGINT and SIGTERM complete the future instead of ending the process. */
    public CompletableFuture<Boolean> trapSignals() {
        if (process) {
            Thread main = Thread.currentThread();
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                interrupt();
                // The main thread cleans up and halts the JVM with its own exit code.
                while (main.isAlive()) {
                    LockSupport.parkNanos(REDRAW_NANOS);
                }
            }));
        }
        return interrupted;
    }

    /**
     * From this call on, SIGINT and SIGTERM kill the process at once, as they kill etcd's tool. The JVM's own shutdown would keep its
     * streams open for another 300 ms. Call it after the prompts for passwords, whose shutdown hook restores the terminal.
     */
    public void dieOnSignals() {
        // The first process of a container gets only the signals that it handles.
        if (!process || ProcessHandle.current().pid() == 1) {
            return;
        }
        try {
            // By reflection, because the compiler warns of these names.
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handler = Class.forName("sun.misc.SignalHandler");
            for (String name : List.of("INT", "TERM")) {
                signal.getMethod("handle", signal, handler)
                        .invoke(
                                null,
                                signal.getConstructor(String.class).newInstance(name),
                                handler.getField("SIG_DFL").get(null));
            }
        } catch (ReflectiveOperationException e) {
            // With -Xrs the JVM has not taken the signals.
            return;
        }
    }

    /** Runs a task that blocks, until it ends or a signal comes. */
    public void untilInterrupted(Runnable task) {
        try {
            CompletableFuture.anyOf(trapSignals(), CompletableFuture.runAsync(task, work -> {
                        Thread thread = new Thread(work);
                        thread.setDaemon(true);
                        thread.start();
                    }))
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof Exit exit ? exit : e;
        }
    }

    /** Whether the JVM ends with this run. */
    public boolean endsProcess() {
        return process;
    }

    /** What a signal does once it is trapped. */
    public void interrupt() {
        interrupted.complete(true);
    }

    /** Runs a program with more variables and this terminal's output, and returns its exit code. */
    public int execute(List<String> command, Map<String, String> more) {
        return execute(command, more, program -> {});
    }

    /** The same, and tells of the program's process when it has started. */
    public int execute(List<String> command, Map<String, String> more, Consumer<ProcessHandle> started) {
        flush();
        try {
            return Program.run(this, command, more, started);
        } catch (IOException | IllegalArgumentException e) {
            throw Exit.error(Exit.ERROR, "exec: " + e.getMessage());
        }
    }
}
