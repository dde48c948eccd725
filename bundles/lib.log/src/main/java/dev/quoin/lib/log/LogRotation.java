package dev.quoin.lib.log;

import org.jspecify.annotations.Nullable;

/**
 * When a log file is rotated and which old files are kept: the settings of {@code --log-rotation-config-json}.
 *
 * @param maxBytes size that a file does not exceed
 * @param maxAgeDays age at which a backup is deleted; 0 for never
 * @param maxBackups number of backups to keep; 0 for all
 * @param localTime whether backups are named by local time instead of UTC
 * @param compress whether backups are gzipped
 */
public record LogRotation(long maxBytes, int maxAgeDays, int maxBackups, boolean localTime, boolean compress) {

    /** Reads what {@link #encoded} wrote; null for any other text. */
    static @Nullable LogRotation decode(String text) {
        if (!text.matches("[0-9]{1,18}(,[0-9]{1,9}){2}(,true|,false){2}")) {
            return null;
        }
        String[] parts = text.split(",", -1);
        return new LogRotation(
                Long.parseLong(parts[0]),
                Integer.parseInt(parts[1]),
                Integer.parseInt(parts[2]),
                Boolean.parseBoolean(parts[3]),
                Boolean.parseBoolean(parts[4]));
    }

    String encoded() {
        return maxBytes + "," + maxAgeDays + "," + maxBackups + "," + localTime + "," + compress;
    }
}
