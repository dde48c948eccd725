package dev.quoin.endpoint;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import java.util.ArrayList;
import java.util.List;

/** Fills a budget, and the share of each class of requests, so that only essential requests are admitted. */
public final class FullBudget implements AutoCloseable {
    private final List<Charge> charges = new ArrayList<>();

    public FullBudget(MemoryBudget budget) {
        this(budget, true);
    }

    /** @param small whether small requests wait too */
    FullBudget(MemoryBudget budget, boolean small) {
        for (Charge.Work work : List.of(Charge.Work.READ, Charge.Work.WRITE)) {
            Charge large = budget.account().open(Charge.Kind.REQUEST);
            large.classify(work);
            large.add(budget.limit() / 100 * 45);
            for (long bytes = 0; small && bytes < budget.limit() / 10; bytes += MemoryBudget.SMALL_BYTES) {
                large.child(Charge.Kind.REQUEST).add(MemoryBudget.SMALL_BYTES);
            }
            charges.add(large);
        }
    }

    /** Fills the share of calls that wait as well. */
    public void leaveNoRoomToWait() {
        Charge waiting = charges.get(0).child(Charge.Kind.WAITING);
        waiting.add(waiting.budget().limit());
    }

    /** Makes a response wait behind others of its connection, until the result is closed. */
    public static Charge waitingResponse(MemoryBudget budget, Charge.Work work) {
        Charge held = budget.account().open(Charge.Kind.RESPONSE);
        held.classify(work);
        held.add(budget.limit() / 8);
        if (held.child(Charge.Kind.RESPONSE).addOrWait(budget.limit() / 8, () -> {})) {
            throw new IllegalStateException("the response did not have to wait");
        }
        return held;
    }

    @Override
    public void close() {
        charges.forEach(Charge::close);
    }
}
