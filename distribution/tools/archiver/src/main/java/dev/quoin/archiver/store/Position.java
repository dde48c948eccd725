package dev.quoin.archiver.store;

import java.util.Comparator;

/** An entry of a timeline. Positions are ordered as the archiver passed them. */
public record Position(int timeline, long index) implements Comparable<Position> {

    private static final Comparator<Position> ORDER =
            Comparator.comparingInt(Position::timeline).thenComparingLong(Position::index);

    @Override
    public int compareTo(Position other) {
        return ORDER.compare(this, other);
    }
}
