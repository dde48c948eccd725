package dev.quoin.api.memory;

import java.util.LinkedHashMap;
import java.util.Map;

/** What one connection holds of a {@link MemoryBudget}. Any thread. */
public final class Account {
    record Wait(long bytes, Runnable granted) {}

    final MemoryBudget budget;
    final Usage usage = new Usage();

    /** In order of arrival. Guarded by the budget. */
    final Map<Charge, Wait> waiters = new LinkedHashMap<>();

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
        return new Charge(this, kind, essential);
    }
}
