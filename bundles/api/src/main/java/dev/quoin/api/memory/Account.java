package dev.quoin.api.memory;

/** Tracks how much of a {@link MemoryBudget} one connection uses. It is thread-safe. */
public final class Account {
    final MemoryBudget budget;
    final Usage usage = new Usage();

    Account(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Opens an empty charge that may not use the budget's reserve. The caller must close it. */
    public Charge open(Charge.Kind kind) {
        return open(kind, false);
    }

    /**
     * Opens an empty charge, which the caller must close.
     *
     * @param essential whether it may use the reserve: for keep-alives, health checks and requests that free memory
     */
    public Charge open(Charge.Kind kind, boolean essential) {
        return new Charge(this, kind, essential, null);
    }
}
