package dev.quoin.launcher.process;

import dev.quoin.launcher.flags.LaunchLog;
import dev.quoin.lib.log.LogLevel;
import org.apache.felix.framework.Logger;
import org.jspecify.annotations.Nullable;

/** The framework's own errors as lines of the log. Felix would print them to standard output. */
final class FelixLines extends Logger {
    private final LaunchLog log;

    FelixLines(LaunchLog log) {
        this.log = log;
    }

    @Override
    protected void doLogOut(int level, String message, @Nullable Throwable cause) {
        LogLevel line = level == LOG_ERROR ? LogLevel.ERROR : LogLevel.WARN;
        if (cause == null) {
            log.write(line, message);
        } else {
            log.write(line, message, "error", cause.toString());
        }
    }
}
