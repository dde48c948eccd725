package dev.quoin.lib.log;

import static dev.quoin.common.errors.UnprintableException.printable;

import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** A log with its settings: what slf4j's loggers and the launcher write to. Used by many threads at once. */
public final class EtcdLog implements AutoCloseable {
    private static final String OURS = "dev.quoin.";
    /** Longer lines keep their own buffer; a thread's is not allowed to grow with one huge line. */
    private static final int BUFFER_CHARS_MAX = 8192;

    private static final ThreadLocal<StringBuilder> BUFFER = ThreadLocal.withInitial(() -> new StringBuilder(512));

    private volatile LogLevel level;
    private volatile MaskedSecrets secrets = new MaskedSecrets(List.of());
    private final LineFormat format;
    private final LogOutput output;
    private final Clock clock = Clock.systemUTC();
    private final Sampler sampler = new Sampler();
    private final LogSettings settings;

    private EtcdLog(LogSettings settings, LogOutput output) {
        this.settings = settings;
        this.level = settings.level();
        this.format = LineFormat.of(settings.form());
        this.output = output;
    }

    /**
     * Opens the outputs.
     *
     * @throws IOException if a file among them cannot be opened
     */
    public static EtcdLog open(LogSettings settings) throws IOException {
        return new EtcdLog(settings, LogOutput.open(settings));
    }

    /** A log to standard error, for when the outputs asked for cannot be opened. */
    static EtcdLog standardError(LogSettings settings) {
        return new EtcdLog(settings, LogOutput.standardError(settings.form()));
    }

    /** Returns the host application's logger that replaces the outputs, or null if there is none. */
    @Nullable
    HostLog host(String loggerName) {
        return HostLog.of(loggerName, settings);
    }

    /** Whether a logger of this name is one of Quoin's own. */
    static boolean isOurs(String loggerName) {
        return loggerName.startsWith(OURS);
    }

    /** The lowest level that a logger writes now, one of Quoin's own or another. */
    LogLevel threshold(boolean ours) {
        LogLevel lowest = level;
        return !ours && lowest == LogLevel.INFO ? LogLevel.WARN : lowest;
    }

    /** Writes lines of this level and above from now on. */
    void level(LogLevel lowest) {
        level = lowest;
    }

    /** Replaces these texts in all later lines. */
    void mask(List<String> longestFirst) {
        secrets = new MaskedSecrets(longestFirst);
    }

    /**
     * Makes the log fit for threads that serve requests: no later line waits for the reader of a pipe, a socket or a terminal.
     * The caller must {@link #close} the log before the process ends. Otherwise each line waits until it is written or the reader has stopped.
     */
    public void stopWaiting() {
        output.stopWaiting();
    }

    /** Closes the files among the outputs. What is written later is lost, quietly. */
    @Override
    public void close() {
        output.close();
    }

    /** Opens again what {@link #close} closed. */
    void reopen() throws IOException {
        output.reopen();
    }

    /** Writes a line with fields given as key, value, key, value. */
    public void write(LogLevel lineLevel, String caller, String message, @Nullable Object... keysAndValues) {
        HostLog host = host(OURS + caller.replace('/', '.'));
        if (host == null ? lineLevel.compareTo(level) < 0 : !host.isEnabled(lineLevel)) {
            return;
        }
        LogLine.Field[] fields = new LogLine.Field[keysAndValues.length / 2];
        for (int i = 0; i < fields.length; i++) {
            fields[i] = new LogLine.Field(String.valueOf(keysAndValues[2 * i]), keysAndValues[2 * i + 1]);
        }
        write(host, lineLevel, caller, message, List.of(fields), null);
    }

    void write(
            @Nullable HostLog host,
            LogLevel lineLevel,
            String caller,
            String message,
            List<LogLine.Field> fields,
            @Nullable Throwable cause) {
        Instant now = clock.instant();
        if (!sampler.admits(lineLevel, message, now.getEpochSecond())) {
            return;
        }
        if (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause != null) {
            cause = printable(cause);
        }
        MaskedSecrets known = secrets;
        message = known.text(message);
        fields = fields.stream().map(known::field).toList();
        cause = known.cause(cause);
        if (host != null) {
            host.write(lineLevel, message, fields, cause);
            return;
        }
        StringBuilder buffer = BUFFER.get();
        buffer.setLength(0);
        format.append(
                buffer, new LogLine(lineLevel, now.getEpochSecond(), now.getNano(), caller, message, fields, cause));
        output.write(lineLevel, buffer);
        if (buffer.capacity() > BUFFER_CHARS_MAX) {
            BUFFER.remove();
        }
    }
}
