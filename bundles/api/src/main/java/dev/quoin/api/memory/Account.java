package dev.quoin.api.memory;

/** What one connection holds of a {@link MemoryBudget}. Any thread. */
public final class Account {
    final MemoryBudget budget;
    final Usage usage = new Usage();

    Account(MemoryBudget budget) {
        this.budget = budget;
    }

    /** Opens a charge of no bytes. */
    public Charge open(Charge.Kind kind) {
        return open(kind, false);
    }

    /**
     * Opens a charge of no bytes.
     *
     * @param essential whether it may use the reserve: for keep-alives, health checks and requests that free memory
     */
    public Charge open(Charge.Kind kind, boolean essential) {
        return new Charge(this, kind, essential, null);
    }
}
