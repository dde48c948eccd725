package dev.quoin.api.memory;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/**
 * The bytes that clients may make a process hold: requests, their decoded form, waiting calls, watchers, tokens, unread output
 * and caches. Any thread.
 *
 * <p>Each kind of use stops at a ceiling of its own, so that there is room for responses when large requests wait, for small
 * requests after that, and last for keep-alives, health checks and deletes. One connection gets a part of a ceiling.
 *
 * <p>Waiting cannot deadlock. What a waiting request holds is counted apart, so it keeps no other request waiting. A response
 * needs only that other responses have left, whatever the requests hold.
 */
public final class MemoryBudget {
    /** A charge up to this size is small. */
    public static final int SMALL_BYTES = 32 << 10;

    /** For this process: a quarter of the heap, or two thirds of the direct memory where that is less. */
    public static final MemoryBudget PROCESS = new MemoryBudget(processLimit());

    // Ceilings for the sum of all charges that do not wait, in percent of the limit.
    private static final int LARGE_PERCENT = 70;
    private static final int RESPONSE_PERCENT = 80;
    private static final int SMALL_PERCENT = 90;

    // Shares of one kind, for all connections and for one.
    private static final int LASTING_PERCENT = 50;
    private static final int CONNECTION_LASTING_PERCENT = 45;
    private static final int WAITING_PERCENT = 40;
    private static final int CONNECTION_WAITING_PERCENT = 30;
    private static final int CONNECTION_RESPONSES_PERCENT = 20;

    /** While the other responses hold no more than this, a response is admitted above its ceiling. */
    private static final int FEW_RESPONSES_PERCENT = 5;

    private final long limit;
    private final Usage all = new Usage();
    private final LongAdder refusals = new LongAdder();

    /** Guarded by this. */
    private final Waiters waiters = new Waiters();

    private volatile boolean contended;

    public MemoryBudget(long limit) {
        this.limit = limit;
    }

    private static long processLimit() {
        long heap = Runtime.getRuntime().maxMemory();
        // bin/etcd sets the property. Without the JVM's option, direct memory may be as large as the heap.
        long direct = Long.getLong("quoin.direct-mib", heap >> 20) << 20;
        return Math.min(heap / 4, direct / 3 * 2);
    }

    /** Opens the account of a connection. It needs no closing: its charges do. */
    public Account account() {
        return new Account(this);
    }

    public long limit() {
        return limit;
    }

    public long used() {
        return all.active() + all.waiting();
    }

    /** How many requests have been refused. */
    public long refusals() {
        return refusals.sum();
    }

    /** How many charges wait for memory. */
    public synchronized int waiting() {
        return waiters.size();
    }

    /** What one cache may hold. */
    public long cacheBytesMax() {
        return limit / 8;
    }

    /** Whether others need the memory: a client that holds some and makes no progress is then cut off early. */
    public boolean isShort() {
        return contended || all.active() > percent(LARGE_PERCENT);
    }

    void count(Charge.Kind kind, boolean essential, long bytes) {
        all.add(kind, essential, bytes);
    }

    void countRefusal() {
        refusals.increment();
    }

    /** For responses it is direct memory that runs out, where a request is once and what lasts is not at all. */
    boolean isOverdrawn(Charge charge) {
        return switch (charge.kind) {
            case PEER -> all.peers() > limit;
            case RESPONSE -> all.responses() + all.requests() / 2 > limit;
            case REQUEST, LASTING, WAITING -> !fitsLimit(0);
        };
    }

    /** Whether clients may hold so many more bytes, whatever they are for. */
    boolean fitsLimit(long more) {
        return all.active() - all.peers() + more <= limit;
    }

    /** The most that a charge could hold if it were alone. */
    long bytesMax(Charge charge) {
        return switch (charge.kind) {
            case REQUEST, RESPONSE -> percent(LARGE_PERCENT);
            case LASTING -> percent(CONNECTION_LASTING_PERCENT);
            case WAITING -> percent(CONNECTION_WAITING_PERCENT);
            case PEER -> 2 * limit;
        };
    }

    /**
     * Whether a charge may grow.
     *
     * @param own what it holds as its own kind
     */
    boolean fits(Charge charge, long own, long more) {
        long total = all.active() + more;
        Usage account = charge.account.usage;
        boolean small = own + more <= SMALL_BYTES;
        boolean fits =
                switch (charge.kind) {
                    case REQUEST -> {
                        long ceiling = percent(small ? SMALL_PERCENT : LARGE_PERCENT);
                        long connection = account.requests() + (small ? 0 : account.responses());
                        // A connection's only large charge may exceed its half, or some valid requests would never be
                        // served.
                        yield total <= ceiling && (connection + more <= ceiling / 2 || connection - own <= limit / 10);
                    }
                    case RESPONSE -> own + more <= bytesMax(charge) && fitsResponse(account, total, own, more);
                    // Requests are soon gone, and new ones make way: they are no reason to refuse a watcher.
                    case LASTING ->
                        all.lasting() + more <= percent(LASTING_PERCENT)
                                && account.lasting() + more <= bytesMax(charge);
                    case WAITING -> fitsWaiting(account, more);
                    case PEER ->
                        all.peers() + more <= (small ? 3 * limit : limit / 2)
                                || (all.peers() - own <= limit / 10 && own + more <= bytesMax(charge));
                };
        return fits || (charge.essential && charge.kind != Charge.Kind.WAITING && fitsReserve(account, total, more));
    }

    private boolean fitsResponse(Usage account, long total, long own, long more) {
        long few = percent(FEW_RESPONSES_PERCENT);
        if (all.responses() - own <= few) {
            return true;
        }
        if (own + more <= SMALL_BYTES) {
            return total <= percent(SMALL_PERCENT) && account.responses() + more <= percent(LARGE_PERCENT) / 2;
        }
        return total <= percent(RESPONSE_PERCENT)
                && (account.responses() + more <= percent(CONNECTION_RESPONSES_PERCENT)
                        || account.responses() - own <= few);
    }

    boolean fitsWaiting(Usage account, long more) {
        return all.waiting() + more <= percent(WAITING_PERCENT)
                && account.waiting() + more <= percent(CONNECTION_WAITING_PERCENT);
    }

    /** The second condition holds while bytes that could not be refused have taken the total past the limit. */
    private boolean fitsReserve(Usage account, long total, long more) {
        return account.essential() + more <= limit / 100 && (total <= limit || all.essential() + more <= limit / 8);
    }

    private long percent(int percent) {
        return limit / 100 * percent;
    }

    /** Whether a charge waits. */
    boolean isContended() {
        return contended;
    }

    /** Returns true if the bytes were added at once. */
    boolean addOrEnqueue(Charge charge, long more, Runnable granted) {
        synchronized (this) {
            if (waiters.contains(charge)) {
                return false;
            }
            // Set before the look at the counters, so that a release meanwhile is not missed.
            contended = true;
            boolean added = (charge.essential || waiters.wouldBeFirst(charge, more)) && charge.addIfFits(more);
            if (!added && charge.beginWait()) {
                waiters.add(charge, more, granted);
            }
            contended = !waiters.isEmpty();
            if (added) {
                return true;
            }
        }
        if (charge.bytes() > 0) {
            // They count as waiting now.
            released();
        }
        return false;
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
            } catch (RuntimeException | LinkageError e) {
                // The thread may be the member's, which must go on.
                System.getLogger(MemoryBudget.class.getName())
                        .log(System.Logger.Level.WARNING, "failed to resume a request that waited for memory", e);
            }
        }
    }
}
