package dev.quoin.calls;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Words the refusal of a request for lack of memory, and logs a rate-limited warning. Thread-safe. */
public final class Refusals {
    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);
    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final AtomicLong WARNED = new AtomicLong(System.nanoTime() - WARNING_INTERVAL_NANOS);

    private Refusals() {}

    /** Returns {@link Charge#refusal}, and logs the warning if one is due. */
    public static String reason(Charge charge, long more) {
        String reason = charge.refusal(more);
        long now = System.nanoTime();
        long last = WARNED.get();
        if (now - last >= WARNING_INTERVAL_NANOS && WARNED.compareAndSet(last, now)) {
            MemoryBudget budget = charge.budget();
            LOG.atWarn()
                    .addKeyValue("used-bytes", budget.used())
                    .addKeyValue("limit-bytes", budget.limit())
                    .addKeyValue("refused", budget.refusals())
                    .log("refusing requests that do not fit into the memory budget; send fewer or smaller ones at a"
                            + " time, or give the process more memory");
        }
        return reason;
    }
}
