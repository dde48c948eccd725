package dev.quoin.v3.call;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Ends the streams of one event loop that require a leader, after three election timeouts without one. Open streams get this
 * grace period, as in etcd, because reopening them is expensive. New streams get the shorter {@link ElectionWait}.
 *
 * <p>It is confined to its event loop. All streams share one timer, which runs only while there is such a stream.
 */
public final class LeaderMonitor {

    /** A stream that its client wants ended when there is no leader. */
    @FunctionalInterface
    public interface Dependent {
        void leaderLost();
    }

    private static final int PATIENCE = 3;

    private final MemberSlot slot;
    private final EventLoop loop;
    private final LongSupplier electionMillis;
    private final ElectionWait election;
    private final Set<Dependent> streams = new LinkedHashSet<>();
    private EventLoop.@Nullable Timer timer;
    private int absences;

    public LeaderMonitor(MemberSlot slot, EventLoop loop, LongSupplier electionMillis) {
        this.slot = slot;
        this.loop = loop;
        this.electionMillis = electionMillis;
        election = new ElectionWait(slot, loop, electionMillis);
    }

    /** Begins a new stream: at once, unless it requires a leader and one may be about to be elected. */
    public void admit(Dependent stream, boolean requiresLeader, Runnable begin) {
        if (requiresLeader) {
            election.add(stream, begin);
        } else {
            begin.run();
        }
    }

    /** Tells a stream when the leader has been gone for three election time-outs. */
    public void add(Dependent stream) {
        streams.add(stream);
        if (timer == null) {
            absences = 0;
            timer = loop.every(electionMillis.getAsLong(), this::look);
        }
    }

    /** Forgets a stream that has ended. */
    public void remove(Dependent stream) {
        election.remove(stream);
        streams.remove(stream);
        if (streams.isEmpty() && timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void look() {
        var member = slot.get();
        // The streams of a member that stops end with another error, after which clients resume them.
        absences = member != null && member.serving() && !member.hasLeader() ? absences + 1 : 0;
        if (absences >= PATIENCE) {
            List.copyOf(streams).forEach(Dependent::leaderLost);
        }
    }
}
