package dev.quoin.v3.call;

import dev.quoin.api.server.Member;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds new streams that require a leader while an election may be under way. Go's client takes "no leader" as the end of a watch or of a
 * lease's renewals, and its streams move to the other members just when those replace a leader that stops.
 *
 * <p>All streams of an event loop share one wait, which is shorter than an election timeout. After that none waits until there has been a
 * leader again. It is confined to that loop.
 */
final class ElectionWait {
    private static final int LOOKS_PER_ELECTION_TIMEOUT = 20;
    private static final int LOOKS_MAX = 16;

    private final MemberSlot slot;
    private final EventLoop loop;
    private final LongSupplier electionMillis;
    private final Map<LeaderMonitor.Dependent, Runnable> waiting = new LinkedHashMap<>();

    private EventLoop.@Nullable Timer timer;
    private int looksLeft;

    ElectionWait(MemberSlot slot, EventLoop loop, LongSupplier electionMillis) {
        this.slot = slot;
        this.loop = loop;
        this.electionMillis = electionMillis;
    }

    void add(LeaderMonitor.Dependent stream, Runnable begin) {
        if (timer == null && lacksLeader()) {
            looksLeft = LOOKS_MAX;
            timer = loop.every(Math.max(1, electionMillis.getAsLong() / LOOKS_PER_ELECTION_TIMEOUT), this::look);
        }
        if (looksLeft > 0 && lacksLeader()) {
            waiting.put(stream, begin);
        } else {
            begin.run();
        }
    }

    void remove(LeaderMonitor.Dependent stream) {
        waiting.remove(stream);
    }

    private boolean lacksLeader() {
        Member member = slot.get();
        return member != null && member.serving() && !member.hasLeader();
    }

    private void look() {
        looksLeft = Math.max(0, looksLeft - 1);
        if (timer != null && !lacksLeader()) {
            timer.cancel();
            timer = null;
            looksLeft = 0;
        }
        if (looksLeft == 0) {
            List<Runnable> due = List.copyOf(waiting.values());
            waiting.clear();
            due.forEach(Runnable::run);
        }
    }
}
