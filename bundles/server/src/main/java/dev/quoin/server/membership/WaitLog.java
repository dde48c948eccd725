package dev.quoin.server.membership;

import dev.quoin.api.env.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Logs what a member waits for: a new reason after a short while, and an unchanged one every 30 s. Any thread. */
public final class WaitLog {
    private static final long CHANGED_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long REPEATED_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Clock clock;
    private final Consumer<String> log;
    private String logged = "";
    private long since;

    public WaitLog(Clock clock, Consumer<String> log) {
        this.clock = clock;
        this.log = log;
        since = clock.nanos();
    }

    /** Takes the current reason, or the empty string if the member does not wait. */
    public synchronized void waitingFor(String reason) {
        if (reason.isEmpty() || clock.nanos() - since >= (reason.equals(logged) ? REPEATED_NANOS : CHANGED_NANOS)) {
            logged = reason;
            since = clock.nanos();
            if (!reason.isEmpty()) {
                log.accept(reason);
            }
        }
    }
}
