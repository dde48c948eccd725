package dev.quoin.api.memory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;

/**
 * The bytes that clients may make a process hold: requests, their decoded form, waiting calls, watchers, tokens, unread output
 * and caches. Any thread.
 *
 * <p>Each kind of use stops at a ceiling of its own, so that there is room for small requests when large ones are refused, and for
 * keep-alives, health checks and deletes after that. One connection gets half of a ceiling.
 */
public final class MemoryBudget {
    /** A charge up to this size is small. */
    public static final int SMALL_BYTES = 32 << 10;

    /** For this process: a quarter of the heap, or two thirds of the direct memory where that is less. */
    public static final MemoryBudget PROCESS = new MemoryBudget(processLimit());

    // Ceilings for the sum of all charges, in percent of the limit.
    private static final int SHORT_PERCENT = 60;
    private static final int LARGE_PERCENT = 70;
    private static final int LASTING_PERCENT = 75;
    private static final int WAITING_PERCENT = 80;
    private static final int SMALL_PERCENT = 90;

    private final long limit;
    private final Usage all = new Usage();
    private final LongAdder refusals = new LongAdder();

    /** The accounts that have a waiting charge. Guarded by this. */
    private final Set<Account> waiting = new LinkedHashSet<>();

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
        return all.total();
    }

    /** How many requests have been refused. */
    public long refusals() {
        return refusals.sum();
    }

    /** What one cache may hold. */
    public long cacheBytesMax() {
        return limit / 8;
    }

    /** Whether others need the memory: a client that holds some and makes no progress is then cut off early. */
    public boolean isShort() {
        return used() > percent(contended ? LARGE_PERCENT / 3 : SHORT_PERCENT);
    }

    void count(Charge charge, long bytes) {
        all.add(charge, bytes);
    }

    void countRefusal() {
        refusals.increment();
    }

    boolean isOverdrawn(Charge charge) {
        long peers = all.peers();
        return (charge.kind == Charge.Kind.PEER ? peers : used() - peers) > limit;
    }

    /** The most that a charge could hold if it were alone. */
    long bytesMax(Charge charge) {
        return switch (charge.kind) {
            case REQUEST -> percent(LARGE_PERCENT);
            case LASTING -> limit / 4;
            case WAITING -> limit / 5;
            case PEER -> 2 * limit;
        };
    }

    boolean fits(Charge charge, long more) {
        long total = used() + more;
        long own = charge.bytes();
        Usage account = charge.account.usage;
        boolean small = own + more <= SMALL_BYTES;
        boolean fits =
                switch (charge.kind) {
                    case REQUEST -> {
                        long ceiling = percent(small ? SMALL_PERCENT : LARGE_PERCENT);
                        long connection = account.total() - account.waiting();
                        // A connection's only large charge may exceed its half, or some valid requests would never be
                        // served.
                        yield total <= ceiling && (connection + more <= ceiling / 2 || connection - own <= limit / 10);
                    }
                    case LASTING ->
                        total <= percent(LASTING_PERCENT)
                                && all.lasting() + more <= limit / 2
                                && account.lasting() + more <= bytesMax(charge);
                    case WAITING -> total <= percent(WAITING_PERCENT) && all.waiting() + more <= bytesMax(charge);
                    case PEER ->
                        all.peers() + more <= (small ? 3 * limit : limit / 2)
                                || (all.peers() - own <= limit / 10 && own + more <= bytesMax(charge));
                };
        return fits || (charge.essential && fitsReserve(account, total, more));
    }

    /** The second condition holds while bytes that could not be refused have taken the total past the limit. */
    private boolean fitsReserve(Usage account, long total, long more) {
        return account.essential() + more <= limit / 100 && (total <= limit || all.essential() + more <= limit / 8);
    }

    private long percent(int percent) {
        return limit / 100 * percent;
    }

    /** Returns true if the bytes were added at once. */
    boolean addOrEnqueue(Charge charge, long more, Runnable granted) {
        synchronized (this) {
            Account account = charge.account;
            if (!account.waiters.containsKey(charge)) {
                // Set before the look at the counters, so that a release meanwhile is not missed.
                contended = true;
                if ((account.waiters.isEmpty() || more <= SMALL_BYTES) && charge.addIfFits(more)) {
                    contended = !waiting.isEmpty();
                    return true;
                }
                if (charge.beginWait()) {
                    account.waiters.put(charge, new Account.Wait(more, granted));
                    waiting.add(account);
                }
                contended = !waiting.isEmpty();
            }
            return false;
        }
    }

    synchronized void dequeue(Charge charge) {
        Account account = charge.account;
        if (account.waiters.remove(charge) != null && account.waiters.isEmpty()) {
            waiting.remove(account);
            contended = !waiting.isEmpty();
        }
    }

    /** Bytes were given back: serves those who wait, each connection in turn. */
    void released() {
        if (!contended) {
            return;
        }
        List<Runnable> granted = new ArrayList<>(0);
        synchronized (this) {
            Queue<Account> round = new ArrayDeque<>(waiting);
            for (Account account = round.poll(); account != null; account = round.poll()) {
                Map.Entry<Charge, Account.Wait> first =
                        account.waiters.entrySet().iterator().next();
                if (first.getKey().addIfFits(first.getValue().bytes())) {
                    granted.add(first.getValue().granted());
                    account.waiters.remove(first.getKey());
                    waiting.remove(account);
                    if (!account.waiters.isEmpty()) {
                        waiting.add(account);
                        round.add(account);
                    }
                }
            }
            contended = !waiting.isEmpty();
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
