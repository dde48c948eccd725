package dev.quoin.archiver.replay;

import dev.quoin.archiver.store.Point;

/**
 * The point to restore.
 *
 * @param timeline 0 for the only one that has the point, and with {@code LATEST} for the newest
 */
public record Target(Kind kind, long value, int timeline) {

    /** The end of the archive. */
    public static final Target LATEST = new Target(Kind.LATEST, 0);

    public Target(Kind kind, long value) {
        this(kind, value, 0);
    }

    public Target in(int number) {
        return new Target(kind, value, number);
    }

    /** What the value is. */
    public enum Kind {
        /** The state right after this revision was written. */
        REVISION,
        /** In Unix milliseconds: the state with all entries that were applied by then. */
        TIME,
        /** The state after this entry of the log. */
        INDEX,
        LATEST
    }

    /** Negative if the point is before the target, positive if it is after it. */
    int compare(Point point) {
        return switch (kind) {
            case REVISION -> Long.compare(point.revision(), value);
            case TIME -> Long.compare(point.time(), value);
            case INDEX -> Long.compare(point.index(), value);
            case LATEST -> -1;
        };
    }

    /** Whether an entry of this time, which follows the state, is still to be applied. */
    boolean includes(Point state, long time) {
        return kind == Kind.TIME ? time <= value : compare(state) < 0;
    }

    @Override
    public String toString() {
        return switch (kind) {
            case REVISION -> "revision " + value;
            case TIME -> Point.format(value);
            case INDEX -> "entry " + value;
            case LATEST -> "the newest point";
        };
    }
}
