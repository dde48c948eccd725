package dev.quoin.endpoint.http;

import dev.quoin.api.memory.Charge;
import java.util.IdentityHashMap;

/** Charges an array once, however many responses hold it, such as an event sent to many watchers. Thread-safe. */
public final class SharedArrays {
    private final Charge charge;
    private final IdentityHashMap<byte[], Integer> holders = new IdentityHashMap<>();

    SharedArrays(Charge charge) {
        this.charge = charge;
        // An array stays until the slowest of its readers has it.
        charge.classify(Charge.Work.SLOW_WATCH);
    }

    synchronized void hold(byte[] array) {
        if (holders.merge(array, 1, Integer::sum) == 1) {
            charge.add(array.length);
        }
    }

    /** Undoes one {@link #hold}. */
    synchronized void release(byte[] array) {
        if (holders.computeIfPresent(array, (same, count) -> count == 1 ? null : count - 1) == null) {
            charge.add(-array.length);
        }
    }
}
