package dev.quoin.api.memory;

import dev.quoin.api.shares.MemoryShare;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * Limits the memory that a process holds on behalf of clients: requests, their decoded form, waiting calls, watchers,
 * tokens, unread output and caches. It is thread-safe.
 *
 * <p>Charges are divided into classes by their {@link Charge.Kind}, their {@link Charge.Work} and their size. Each
 * class has a share that the others cannot take, and may borrow what they leave unused. Within a class, connections
 * take turns.
 *
 * <p>Waiting cannot deadlock. What a waiting request holds is counted apart, so it keeps no other request waiting. A
 * response needs only that other responses have left, whatever the requests hold.
 */
public final class MemoryBudget {
    /** The size in bytes up to which a charge counts as small when the budget chooses its share. */
    public static final int SMALL_BYTES = 32 << 10;

    /**
     * The budget of this process. Its limit is the smaller of a quarter of the heap and two thirds of the direct
     * memory, and less on a very small heap.
     */
    public static final MemoryBudget PROCESS = new MemoryBudget(processLimit());

    final Admission admission;

    private final long limit;
    private final Usage all = new Usage();
    private final LongAdder refusals = new LongAdder();

    /** Guarded by this. */
    private final Waiters waiters = new Waiters();

    private volatile boolean contended;
    private volatile long spareHeapBytes;

    /** Creates a separate budget with a limit in bytes. Code that serves clients uses {@link #PROCESS}. */
    public MemoryBudget(long limit) {
        this.limit = limit;
        this.admission = new Admission(limit, all, waiters);
    }

    private static long processLimit() {
        return Math.min(MemoryShare.CLIENTS.bytes(), MemoryShare.NETWORK.bytes());
    }

    /** Creates the account for one connection. Only its charges need to be closed, not the account itself. */
    public Account account() {
        return new Account(this);
    }

    /** Returns the size of the budget in bytes. */
    public long limit() {
        return limit;
    }

    /** Returns the bytes that are currently charged, including those of waiting calls. */
    public long used() {
        return all.active() + all.of(Share.WAITING);
    }

    /** Returns how many requests have been refused. */
    public long refusals() {
        return refusals.sum();
    }

    /** Returns how many charges wait for memory. */
    public synchronized int waiting() {
        return waiters.size();
    }

    /** Returns the maximum size of one cache in bytes, which is an eighth of the budget. */
    public long cacheBytesMax() {
        return limit / 8;
    }

    /**
     * Returns whether memory is scarce, because a charge is waiting or usage is high. Clients that hold memory without
     * making progress are then disconnected sooner.
     */
    public boolean isShort() {
        return contended || all.active() > admission.percent(Share.LARGE_WRITES.ceilingPercent);
    }

    /** Returns whether a response waits for memory. The events of watchers that are behind do not count. */
    public boolean hasWaitingResponses() {
        for (Share share : Share.ALL) {
            boolean behind = share == Share.PAST_EVENTS || share == Share.SLOW_EVENTS;
            if (share.kind == Charge.Kind.RESPONSE && !behind && waiters.hasAny(share)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the bytes of heap outside this budget that client connections may borrow, because the member's keys do not need
     * them yet. It is 0 in a process without a member.
     */
    public long spareHeapBytes() {
        return spareHeapBytes;
    }

    /** Sets {@link #spareHeapBytes}. Only the member calls this. */
    public void setSpareHeapBytes(long bytes) {
        spareHeapBytes = bytes;
    }

    void count(Share share, Charge.Work work, boolean essential, long bytes) {
        all.add(share, work, essential, bytes);
    }

    void countRefusal() {
        refusals.increment();
    }

    /**
     * Adds bytes if they fit and no charge that waits has the turn.
     *
     * @param admitted whether the charge has had its turn in this class already
     */
    boolean addInTurn(Charge charge, Share share, long more, boolean admitted) {
        if (more <= SMALL_BYTES && (admitted || !waiters.hasAny(share))) {
            return charge.addIfFits(share, more);
        }
        // One at a time: several large ones could each see the same room.
        synchronized (this) {
            return (admitted || hasTurn(charge, share, more)) && charge.addIfFits(share, more);
        }
    }

    private boolean hasTurn(Charge charge, Share share, long more) {
        return (charge.essential && share.small)
                || admission.fitsReserve(charge, more)
                || waiters.wouldBeFirst(charge.account, share);
    }

    /** Whether a charge waits. */
    boolean isContended() {
        return contended;
    }

    /** Returns true if the bytes were added at once. */
    boolean addOrEnqueue(Charge charge, long more, Runnable granted) {
        boolean held = charge.bytes() > 0;
        boolean added;
        synchronized (this) {
            if (waiters.contains(charge)) {
                return false;
            }
            // Set before the look at the counters, so that a release meanwhile is not missed.
            contended = true;
            Share share = charge.shareWith(more);
            added = hasTurn(charge, share, more) && charge.addIfFits(share, more);
            if (!added && charge.beginWait()) {
                waiters.add(charge, share, more, granted);
            }
            contended = !waiters.isEmpty();
        }
        if (held || !added) {
            // The charge's bytes may have left their class, or it may have queued behind a charge that can be passed
            // now.
            released();
        }
        return added;
    }

    synchronized void dequeue(Charge charge) {
        waiters.remove(charge);
        contended = !waiters.isEmpty();
    }

    /** Bytes were given back: serves the charges that wait. */
    void released() {
        if (!contended) {
            return;
        }
        List<Runnable> granted = new ArrayList<>(0);
        synchronized (this) {
            waiters.grant(granted);
            contended = !waiters.isEmpty();
        }
        for (Runnable task : granted) {
            try {
                task.run();
            } catch (Throwable e) {
                // The thread may be the member's, which must go on.
                System.getLogger(MemoryBudget.class.getName())
                        .log(System.Logger.Level.WARNING, "failed to resume a request that waited for memory", e);
            }
        }
    }
}
