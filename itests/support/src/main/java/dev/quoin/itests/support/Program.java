package dev.quoin.itests.support;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.StatusRuntimeException;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A program that runs in the background, with its output in a file. It can be started again after it has ended. */
public class Program implements Closeable {
    private static final int TAIL_CHARACTERS = 4_000;

    private @Nullable Path log;
    private boolean keepsLog;
    private long logStart;
    private volatile @Nullable Process process;

    /** Starts a program. Its output is appended to a file, which stays. */
    public static Program start(ProcessBuilder command, Path log) throws IOException {
        Program program = new Program();
        program.logTo(log);
        program.spawn(command);
        return program;
    }

    /** Runs a program to its end, with a text on its standard input. */
    public static Output run(ProcessBuilder command, String input) throws IOException {
        Process run = Starts.counted(command).redirectErrorStream(true).start();
        try (OutputStream in = run.getOutputStream()) {
            in.write(input.getBytes(UTF_8));
        }
        String text = new String(run.getInputStream().readAllBytes(), UTF_8);
        try {
            return new Output(run.waitFor(), text);
        } catch (InterruptedException e) {
            throw new IOException("interrupted", e);
        }
    }

    /** Runs a program that must succeed, and returns its output. */
    public static String output(ProcessBuilder command) throws IOException {
        Output output = run(command, "");
        if (output.status() != 0) {
            throw new IOException(String.join(" ", command.command()) + " failed: " + output.text());
        }
        return output.text();
    }

    public static String output(Object... words) throws IOException {
        return output(new ProcessBuilder(Stream.of(words).map(Object::toString).toList()));
    }

    /** Appends the output to a file that stays, instead of a temporary one. */
    final void logTo(Path file) throws IOException {
        Files.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
        log = file;
        keepsLog = true;
    }

    final void spawn(ProcessBuilder command) throws IOException {
        process = Starts.counted(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(continueLog().toFile()))
                .start();
    }

    final void embed(List<String> flags, List<String> features, long thresholdSeed) throws IOException {
        process = EmbeddedMember.start(flags, features, continueLog(), thresholdSeed);
    }

    /** The log file, whose end is where the next start's output begins. */
    private Path continueLog() throws IOException {
        Path file = log != null ? log : Files.createTempFile("server-", ".log");
        log = file;
        logStart = Files.exists(file) ? Files.size(file) : 0;
        return file;
    }

    /** The process of the last start. */
    public final Process process() {
        return Objects.requireNonNull(process, () -> this + " was never started");
    }

    public final long pid() {
        return process().pid();
    }

    public final boolean isAlive() {
        Process last = process;
        return last != null && last.isAlive();
    }

    /** Whether it was started and has ended. */
    public final boolean hasExited() {
        Process last = process;
        return last != null && !last.isAlive();
    }

    /** The output since the last start. */
    public final String log() {
        return logFrom(logStart);
    }

    /** The output of all starts. */
    public final String wholeLog() {
        return logFrom(0);
    }

    private String logFrom(long offset) {
        if (log == null || !Files.exists(log)) {
            return "";
        }
        try (InputStream in = Files.newInputStream(log)) {
            in.skipNBytes(Math.min(offset, Files.size(log)));
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The end of the output, for a failure message. */
    public final String tail() {
        String whole = wholeLog();
        return this + ": …" + whole.substring(Math.max(0, whole.length() - TAIL_CHARACTERS));
    }

    /** Whether any start has printed the text. */
    public final boolean printed(String text) {
        return wholeLog().contains(text);
    }

    /** The first group of each match in the output of all starts. */
    public final List<String> lines(Pattern pattern) {
        return pattern.matcher(wholeLog())
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    /** Waits for a condition, and fails at once if the process ends first. */
    public final void await(String what, Callable<Boolean> condition) {
        Await.until(Await.LIMIT, () -> what + "; " + tail(), () -> {
            if (isAlive()) {
                return condition.call();
            }
            try {
                if (condition.call()) {
                    return true;
                }
            } catch (StatusRuntimeException e) {
                // The exit is the cause.
            }
            throw new AssertionError("exit status " + process().exitValue() + " before " + what + "; " + tail());
        });
    }

    public final void awaitLine(String text) {
        await("the line '" + text + "'", () -> log().contains(text));
    }

    /** Waits for the end, and returns the exit status. */
    public final int awaitExit() {
        return awaitExit(Await.LIMIT);
    }

    public final int awaitExit(Duration limit) {
        try {
            if (!process().waitFor(limit.toSeconds(), TimeUnit.SECONDS)) {
                throw new AssertionError("the process does not end; " + tail());
            }
        } catch (InterruptedException e) {
            throw new AssertionError("interrupted", e);
        }
        return process().exitValue();
    }

    /** Sends SIGTERM, and returns the exit status. */
    public final int stop() {
        process().destroy();
        return awaitExit();
    }

    /** Sends SIGKILL, and waits for the end. */
    public final void kill() {
        if (process() instanceof EmbeddedMember) {
            throw new IllegalStateException(this + " is embedded, and cannot crash");
        }
        process().destroyForcibly().onExit().join();
    }

    /** Sends SIGSTOP: the process keeps its connections and answers nothing. */
    public final void pause() throws IOException {
        output("kill", "-STOP", pid());
    }

    /** Sends SIGCONT. */
    public final void resume() throws IOException {
        output("kill", "-CONT", pid());
    }

    /** Kills it, or stops an embedded member, and deletes a temporary log. */
    @Override
    public void close() {
        if (process instanceof EmbeddedMember) {
            stop();
        } else if (isAlive()) {
            kill();
        }
        try {
            if (log != null && !keepsLog) {
                Files.deleteIfExists(log);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return String.valueOf(log);
    }
}
