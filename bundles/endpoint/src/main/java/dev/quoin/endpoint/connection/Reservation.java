package dev.quoin.endpoint.connection;

/** One holder's part of a {@link ByteBudget}. Confined to one event loop. */
public final class Reservation {
    private final ByteBudget budget;
    private long bytes;

    public Reservation(ByteBudget budget) {
        this.budget = budget;
    }

    /** Counts more bytes. Returns false if the holder must be refused; it must then {@link #release} them. */
    public boolean grow(long more) {
        bytes += more;
        budget.add(more);
        return !budget.refuses(bytes);
    }

    /** Gives some bytes back. */
    public void shrink(long fewer) {
        long given = Math.min(fewer, bytes);
        if (given > 0) {
            bytes -= given;
            budget.add(-given);
        }
    }

    /** Gives everything back. */
    public void release() {
        shrink(bytes);
    }

    /** Bytes held. */
    public long bytes() {
        return bytes;
    }
}
