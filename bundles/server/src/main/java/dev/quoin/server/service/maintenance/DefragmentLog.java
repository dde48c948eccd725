package dev.quoin.server.service.maintenance;

import dev.quoin.api.env.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the progress of a defragmentation every ten seconds. One thread. */
final class DefragmentLog implements LongConsumer {

    private static final Logger LOG = LoggerFactory.getLogger(DefragmentLog.class);
    private static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Clock clock;
    private long saidNanos;

    DefragmentLog(Clock clock) {
        this.clock = clock;
        this.saidNanos = clock.nanos();
    }

    @Override
    public void accept(long copied) {
        long now = clock.nanos();
        if (now - saidNanos >= PERIOD_NANOS) {
            saidNanos = now;
            LOG.atInfo().addKeyValue("copied-pairs", copied).log("defragmentation progress");
        }
    }
}
