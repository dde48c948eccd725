package dev.quoin.lib.log;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** Admits a message once in ten seconds. SCR logs a failed component each time its service is requested. */
final class RepeatedLines {
    private static final int MESSAGES_MAX = 256;
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Map<String, Long> written = new HashMap<>();
    private final LongSupplier nanos;

    RepeatedLines(LongSupplier nanos) {
        this.nanos = nanos;
    }

    synchronized boolean admits(String message) {
        long now = nanos.getAsLong();
        Long last = written.get(message);
        if (last != null && now - last < QUIET_NANOS) {
            return false;
        }
        if (written.size() >= MESSAGES_MAX) {
            written.clear();
        }
        written.put(message, now);
        return true;
    }
}
