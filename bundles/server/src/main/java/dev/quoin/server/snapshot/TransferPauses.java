package dev.quoin.server.snapshot;

import dev.quoin.api.env.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The pause before another snapshot is sent to a member whose last one failed. It doubles with each failure in a row.
 * One thread at a time.
 */
final class TransferPauses {

    private static final Duration FIRST = Duration.ofSeconds(1);
    private static final Duration LONGEST = Duration.ofSeconds(30);

    private final Clock clock;
    private final Map<Long, Pause> pauses = new HashMap<>();

    private record Pause(Duration length, long endNanos) {}

    TransferPauses(Clock clock) {
        this.clock = clock;
    }

    /**
     * Whether a transfer to this member may begin. Its failures are forgotten if it has needed no snapshot for a while,
     * as when another leader has sent it one.
     */
    boolean allow(long member) {
        Pause pause = pauses.get(member);
        long sinceEnd = pause == null ? 0 : clock.nanos() - pause.endNanos();
        if (sinceEnd > LONGEST.toNanos()) {
            pauses.remove(member);
        }
        return sinceEnd >= 0;
    }

    /** Begins the next pause, and returns its length. */
    Duration failed(long member) {
        Pause last = pauses.get(member);
        Duration doubled = last == null ? FIRST : last.length().multipliedBy(2);
        Duration length = doubled.compareTo(LONGEST) < 0 ? doubled : LONGEST;
        pauses.put(member, new Pause(length, clock.nanos() + length.toNanos()));
        return length;
    }

    void succeeded(long member) {
        pauses.remove(member);
    }
}
