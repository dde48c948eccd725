package dev.quoin.common.admission;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Measures for how long members have not answered. Only the time counts during which somebody kept asking. Any thread. */
public final class Silences {
    private final long gapNanosMax;
    private final Map<Long, Silence> byMember = new HashMap<>();

    private record Silence(long first, long last) {}

    /** A pause of more than {@code gapMax} between two questions begins the measurement anew. */
    public Silences(Duration gapMax) {
        gapNanosMax = gapMax.toNanos();
    }

    public synchronized void answered(long member) {
        byMember.remove(member);
    }

    /** Records that a member has not answered at a time of the monotonic clock, and returns for how long it has been silent. */
    public synchronized Duration silent(long member, long nanos) {
        byMember.values().removeIf(silence -> nanos - silence.last() > gapNanosMax);
        Silence silence = byMember.merge(
                member, new Silence(nanos, nanos), (earlier, now) -> new Silence(earlier.first(), nanos));
        return Duration.ofNanos(nanos - silence.first());
    }
}
