package dev.quoin.lib.log;

import org.jspecify.annotations.Nullable;

/** Levels of single loggers and packages, as {@link LogSettings#LOGGER_LEVELS} gives them. */
record LoggerLevels(String text) {

    /** The level of the longest name that covers a logger, or null if none does. */
    @Nullable
    LogLevel of(String logger) {
        LogLevel level = null;
        int longest = 0;
        for (String setting : text.split(",", -1)) {
            String[] parts = setting.split("=", 2);
            if (parts.length == 2 && parts[0].length() > longest && (logger + ".").startsWith(parts[0] + ".")) {
                longest = parts[0].length();
                level = LogLevel.named(parts[1]).orElse(level);
            }
        }
        return level;
    }
}
