package dev.quoin.embedded;

import java.text.MessageFormat;
import java.util.ResourceBundle;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.ILoggerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A logger of the host's SLF4J, 1.7 or 2, behind a JDK interface that the member's class loaders can see.
 *
 * <p>A line has its fields as {@code key=value} after the message. The loggers of libraries and of added bundles have
 * names below {@code dev.quoin.lib}.
 */
final class Slf4jLogger implements System.Logger {
    private final Logger logger;
    private final @Nullable ClassLoader host;

    private Slf4jLogger(Logger logger, @Nullable ClassLoader host) {
        this.logger = logger;
        this.host = host;
    }

    /** Returns the loggers by name. Call it on one of the host's threads. */
    static Function<String, System.Logger> factory() {
        ILoggerFactory factory = LoggerFactory.getILoggerFactory();
        ClassLoader host = Thread.currentThread().getContextClassLoader();
        return name -> {
            ClassLoader own = switchLoader(host);
            try {
                return new Slf4jLogger(factory.getLogger(name), host);
            } finally {
                switchLoader(own);
            }
        };
    }

    /** Logging libraries find their configuration by the context class loader, and their new threads inherit it. */
    private static @Nullable ClassLoader switchLoader(@Nullable ClassLoader next) {
        ClassLoader previous = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(next);
        return previous;
    }

    @Override
    public String getName() {
        return logger.getName();
    }

    @Override
    public boolean isLoggable(Level level) {
        return switch (level) {
            case ALL, TRACE, DEBUG -> logger.isDebugEnabled();
            case INFO -> logger.isInfoEnabled();
            case WARNING -> logger.isWarnEnabled();
            case ERROR -> logger.isErrorEnabled();
            case OFF -> false;
        };
    }

    @Override
    public void log(Level level, @Nullable ResourceBundle bundle, String message, @Nullable Throwable cause) {
        ClassLoader own = switchLoader(host);
        try {
            switch (level) {
                case ALL, TRACE, DEBUG -> logger.debug(message, cause);
                case INFO -> logger.info(message, cause);
                case WARNING -> logger.warn(message, cause);
                case ERROR -> logger.error(message, cause);
                case OFF -> {}
            }
        } catch (Throwable e) {
            // A failing appender must not stop the member, and there is nowhere else to report it.
        } finally {
            switchLoader(own);
        }
    }

    @Override
    public void log(Level level, @Nullable ResourceBundle bundle, String format, Object @Nullable ... arguments) {
        log(level, bundle, arguments == null ? format : MessageFormat.format(format, arguments), (Throwable) null);
    }
}
