package dev.quoin.lib.log;

import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Passes an embedded member's log to the loggers of its host application, which decide what is written. Thread-safe. */
public final class HostLog {
    /** The property of the {@code Function<String, System.Logger>} service that gives the host's logger for a name. */
    public static final String SERVICE_PROPERTY = "quoin.log.host";

    /** Keeps the loggers of the member's libraries apart from those of the host's own copies. */
    private static final String LIBRARIES = "dev.quoin.lib.";

    private static volatile @Nullable Function<String, System.Logger> loggers;

    private final System.Logger logger;
    private final boolean ours;

    private HostLog(System.Logger logger, boolean ours) {
        this.logger = logger;
        this.ours = ours;
    }

    /** Redirects the logs that this copy of the class creates from now on, if they would write only to standard error. */
    public static void use(Function<String, System.Logger> hostLoggers) {
        loggers = hostLoggers;
    }

    /** Returns null if there is no host, or if the settings name an output other than standard error. */
    static @Nullable HostLog of(String name, LogSettings settings) {
        Function<String, System.Logger> host = loggers;
        if (host == null || !Set.of("default", "stderr").containsAll(settings.outputs())) {
            return null;
        }
        boolean ours = EtcdLog.isOurs(name);
        return new HostLog(host.apply(ours ? name : LIBRARIES + name), ours);
    }

    boolean isEnabled(LogLevel level) {
        return logger.isLoggable(levelOf(level));
    }

    /** Appends the fields to the message, because the usual layouts leave out SLF4J's key-value pairs. */
    void write(LogLevel level, String message, List<LogLine.Field> fields, @Nullable Throwable cause) {
        StringBuilder text = new StringBuilder(message.replace("\n", "\\n").replace("\r", "\\r"));
        for (LogLine.Field field : fields) {
            text.append(' ').append(field.key()).append('=');
            Json.value(text, field.value());
        }
        if (cause != null && level == LogLevel.WARN) {
            // Without the stack trace, because a peer that cannot be reached is warned of every few seconds.
            Json.value(text.append(" error="), cause.toString());
            logger.log(levelOf(level), text.toString());
        } else {
            logger.log(levelOf(level), text.toString(), cause);
        }
    }

    private System.Logger.Level levelOf(LogLevel level) {
        return switch (level) {
            case DEBUG -> System.Logger.Level.DEBUG;
            case INFO -> ours ? System.Logger.Level.INFO : System.Logger.Level.DEBUG;
            case WARN -> System.Logger.Level.WARNING;
            case ERROR, PANIC, FATAL -> System.Logger.Level.ERROR;
        };
    }
}
