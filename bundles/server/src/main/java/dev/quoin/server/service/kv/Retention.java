package dev.quoin.server.service.kv;

import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.flags.GoDuration;
import java.util.Optional;

/**
 * What automatic compaction keeps.
 *
 * @param byRevision whether {@code amount} is in revisions rather than milliseconds
 */
public record Retention(boolean byRevision, long amount) {

    /** Keeps one hour in either mode, and nothing while the store is full. */
    static final String AUTO = "auto";

    private static final long HOUR_MILLIS = 3_600_000;

    /**
     * Parses {@code --auto-compaction-mode} and {@code --auto-compaction-retention}.
     *
     * @param retention revisions, hours, or a duration such as {@code 1h30m}
     * @return empty for 0: no automatic compaction
     * @throws IllegalArgumentException if either is invalid
     */
    public static Optional<Retention> parse(String mode, String retention) {
        boolean byRevision =
                switch (mode) {
                    case "revision" -> true;
                    case "periodic" -> false;
                    default -> throw new IllegalArgumentException("unknown auto-compaction-mode \"" + mode + "\"");
                };
        if (retention.equals(AUTO)) {
            return Optional.of(new Retention(false, HOUR_MILLIS));
        }
        long amount;
        if (retention.isEmpty()) {
            amount = 0;
        } else if (retention.chars().allMatch(Character::isDigit)) {
            amount = byRevision ? Long.parseLong(retention) : Long.parseLong(retention) * HOUR_MILLIS;
        } else if (byRevision) {
            throw new IllegalArgumentException("error parsing auto-compaction-retention: " + retention);
        } else {
            amount = millis(retention);
        }
        return amount == 0 ? Optional.empty() : Optional.of(new Retention(byRevision, amount));
    }

    private static long millis(String duration) {
        String problem = "error parsing auto-compaction-retention: " + duration;
        if (duration.startsWith("-")) {
            throw new IllegalArgumentException(problem);
        }
        try {
            return GoDuration.millis(duration);
        } catch (FlagValueException e) {
            throw new IllegalArgumentException(problem, e);
        }
    }
}
