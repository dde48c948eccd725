package dev.quoin.server.raft;

import dev.quoin.server.concurrent.MemberExecutors.Timer;
import java.util.function.IntSupplier;

/**
 * Shortens the first election timeout, by etcd's rules for {@code --initial-election-tick-advance}. As soon as two
 * other members can be reached, Raft's clock jumps by most of an election timeout. Polls for that during the first 5 s,
 * on the timer's thread.
 */
public final class TickAdvance implements Runnable {

    private static final long LOOK_MILLIS = 50;
    private static final int LOOKS_MAX = 100;

    /** Ticks that are not skipped, so that an existing leader's heartbeat can arrive first. */
    private static final int TICKS_LEFT = 2;

    private final IntSupplier reachable;
    private final RaftLoop loop;
    private final Timer ticker;
    private final int electionTicks;
    private int looks;

    /** @param reachable how many other members can be reached */
    public TickAdvance(IntSupplier reachable, RaftLoop loop, Timer ticker, int electionTicks) {
        this.reachable = reachable;
        this.loop = loop;
        this.ticker = ticker;
        this.electionTicks = electionTicks;
    }

    @Override
    public void run() {
        if (reachable.getAsInt() > 1) {
            loop.advance(electionTicks - TICKS_LEFT);
        } else if (++looks < LOOKS_MAX) {
            ticker.after(LOOK_MILLIS, this);
        }
    }
}
