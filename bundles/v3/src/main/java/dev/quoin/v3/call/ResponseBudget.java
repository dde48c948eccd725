package dev.quoin.v3.call;

import io.netty.util.internal.PlatformDependent;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory for responses that are being built or have not been written yet. Any thread.
 *
 * <p>Responses that are built whole may take half of it. The others go in pieces, and wait for their turn when it is used up. One
 * connection gets at most half, so that a client that does not read holds up nobody else; several that do not read are cut off.
 */
public final class ResponseBudget {
    /** For all calls of this process: an eighth of the heap, or a quarter of the direct memory where that is less. */
    public static final ResponseBudget SHARED = new ResponseBudget(
            Math.min(Runtime.getRuntime().maxMemory() / 8, PlatformDependent.maxDirectMemory() / 4), System::nanoTime);

    /** Most calls that wait for their turn; one connection may have a quarter of them. */
    static final int WAITING_MAX = 10_000;

    /** Longest wait for a turn. */
    static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    /** A response of which the client reads nothing for so long is cut off. */
    static final long STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(60);

    /** The same, for watch streams too, while others wait for its memory. */
    static final long CONTENDED_STALL_NANOS_MAX = TimeUnit.SECONDS.toNanos(5);

    /** Progress within one write cannot be seen, so that each of its bytes adds this much time: 1 MiB a second. */
    private static final long NANOS_PER_BYTE = 1_000;

    private static final long WHOLE_BYTES_MAX = 32 << 20;
    private static final long SWEEP_MILLIS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(ResponseBudget.class);

    private final long limit;
    private final LongSupplier nanos;
    private final IdentityHashMap<Object, Share> shares = new IdentityHashMap<>();
    private final Set<Account> writing = new HashSet<>();
    private final Set<Account> waiting = new LinkedHashSet<>();
    private volatile long used;
    private boolean sweepScheduled;
    private long sweepScheduledAt;

    /** The call that an account belongs to. Told on any thread; must not block. */
    public interface Holder {
        /** Identifies the connection. */
        Object connection();

        /** Runs a task on the call's event loop later. */
        void after(long millis, Runnable task);

        /** The client does not read: the call is to be reset. */
        void stalled();

        /** No turn came in time: the call is to be refused. */
        void starved();
    }

    /** What one connection has. */
    private static final class Share {
        long bytes;
        int waiting;
    }

    ResponseBudget(long limit, LongSupplier nanos) {
        this.limit = limit;
        this.nanos = nanos;
    }

    /** Opens an account for one response. */
    public Account response(Holder holder) {
        return new Account(holder, false);
    }

    /** Opens an account for a stream that may stay unread for as long as nobody needs its memory. */
    public Account stream(Holder holder) {
        return new Account(holder, true);
    }

    /** Longest response that is built whole where it could also go in pieces. */
    long wholeBytesMax() {
        return Math.min(WHOLE_BYTES_MAX, limit / 8);
    }

    long usedBytes() {
        return used;
    }

    /** Whether new calls of a connection are refused: small responses, which never wait, have piled up unread. */
    boolean overdrawn(Holder holder) {
        if (used < limit / 4 * 3) {
            return false;
        }
        synchronized (this) {
            return used >= 2 * limit || bytesOf(holder.connection()) >= limit / 4 * 3 + wholeBytesMax();
        }
    }

    private long bytesOf(Object connection) {
        Share share = shares.get(connection);
        return share == null ? 0 : share.bytes;
    }

    private boolean hasRoom(Account account) {
        return used < limit && bytesOf(account.holder.connection()) < limit / 2;
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // under the lock; volatile for the check without it
    private void change(Account account, long bytes, int waiters) {
        Object connection = account.holder.connection();
        Share share = shares.computeIfAbsent(connection, absent -> new Share());
        share.bytes += bytes - account.bytes;
        share.waiting += waiters;
        used += bytes - account.bytes;
        account.bytes = bytes;
        if (share.bytes == 0 && share.waiting == 0) {
            shares.remove(connection);
        }
    }

    /** Gives turns to those who wait, in order, as far as there is room. */
    private void admit() {
        List<Runnable> turns = new ArrayList<>(0);
        synchronized (this) {
            for (Iterator<Account> next = waiting.iterator(); used < limit && next.hasNext(); ) {
                Account account = next.next();
                if (hasRoom(account)) {
                    next.remove();
                    change(account, account.bytes + account.turnBytes, -1);
                    turns.add(account.turn);
                }
            }
        }
        turns.forEach(Runnable::run);
    }

    private void scheduleSweep(Account account, long now) {
        // A sweep is lost where its event loop ends first.
        if (!sweepScheduled || now - sweepScheduledAt > CONTENDED_STALL_NANOS_MAX) {
            sweepScheduled = true;
            sweepScheduledAt = now;
            account.holder.after(SWEEP_MILLIS, this::sweep);
        }
    }

    /** Ends the calls whose time is over. */
    void sweep() {
        List<Account> stalled;
        List<Account> starved;
        synchronized (this) {
            long now = nanos.getAsLong();
            stalled =
                    writing.stream().filter(account -> isStalled(account, now)).toList();
            starved = waiting.stream()
                    .filter(account -> !account.patient && now - account.waitingSince > WAIT_NANOS_MAX)
                    .toList();
            sweepScheduled = false;
            Iterator<Account> any = (writing.isEmpty() ? waiting : writing).iterator();
            if (any.hasNext()) {
                scheduleSweep(any.next(), now);
            }
        }
        if (!stalled.isEmpty()) {
            LOG.atWarn()
                    .addKeyValue("calls", stalled.size())
                    .log("resetting calls whose clients do not read responses");
        }
        stalled.forEach(account -> account.holder.stalled());
        starved.forEach(account -> account.holder.starved());
    }

    private boolean isStalled(Account account, long now) {
        long idle = now - account.writingSince;
        long writeNanos = account.bytes * NANOS_PER_BYTE;
        if (idle > STALL_NANOS_MAX + writeNanos && !account.patient) {
            return true;
        }
        Share share = shares.get(account.holder.connection());
        boolean needed = (used >= limit && !waiting.isEmpty()) || (share != null && share.waiting > 0);
        return idle > CONTENDED_STALL_NANOS_MAX + Math.min(writeNanos, CONTENDED_STALL_NANOS_MAX)
                && (needed || used >= 2 * limit);
    }

    /** What one call holds of the budget. */
    public final class Account implements AutoCloseable {
        private final Holder holder;
        private final boolean patient;

        // Guarded by the budget.
        private long bytes;
        private long writingSince;
        private long waitingSince;
        private long turnBytes;
        private Runnable turn = () -> {};
        private boolean closed;

        private Account(Holder holder, boolean patient) {
            this.holder = holder;
            this.patient = patient;
        }

        /** Holds this much in total for a response that is built whole, where there is room for it. */
        boolean reserve(long total) {
            boolean freed;
            synchronized (ResponseBudget.this) {
                long more = total - bytes;
                boolean fits = used + more <= limit / 2
                        && (total > wholeBytesMax() || bytesOf(holder.connection()) + more <= limit / 4);
                if (closed || (more > 0 && !fits)) {
                    return false;
                }
                change(this, total, 0);
                freed = more < 0 && !waiting.isEmpty();
            }
            if (freed) {
                admit();
            }
            return true;
        }

        /** Whether the budget is not used up, for this connection. */
        public boolean hasRoom() {
            if (used < limit / 2) {
                return true;
            }
            synchronized (ResponseBudget.this) {
                return ResponseBudget.this.hasRoom(this);
            }
        }

        /**
         * Holds this much in total, with or without room, for bytes that exist already. One call counts as half of the budget at
         * most: it uses up its connection's share, and not the others'.
         */
        public void hold(long size) {
            long total = Math.min(size, limit / 2);
            boolean freed;
            synchronized (ResponseBudget.this) {
                if (closed) {
                    return;
                }
                freed = total < bytes && !waiting.isEmpty();
                change(this, total, 0);
            }
            if (freed) {
                admit();
            }
        }

        /** Says whether the call waits for its client to read. Saying so again counts as progress. */
        public void awaitsClient(boolean awaits) {
            synchronized (ResponseBudget.this) {
                if (closed || !awaits) {
                    writing.remove(this);
                    return;
                }
                writingSince = nanos.getAsLong();
                writing.add(this);
                scheduleSweep(this, writingSince);
            }
        }

        /**
         * Waits for room, takes {@code more} bytes of it, and then runs a task, on any thread.
         *
         * @return false where too many calls wait
         */
        public boolean awaitTurn(long more, Runnable task) {
            synchronized (ResponseBudget.this) {
                if (closed || waiting.contains(this)) {
                    return true;
                }
                if (!ResponseBudget.this.hasRoom(this)) {
                    return enqueue(more, task);
                }
                change(this, bytes + more, 0);
            }
            task.run();
            return true;
        }

        private boolean enqueue(long more, Runnable task) {
            Share share = shares.get(holder.connection());
            if (!patient && (waiting.size() >= WAITING_MAX || (share != null && share.waiting >= WAITING_MAX / 4))) {
                return false;
            }
            turnBytes = more;
            turn = task;
            waitingSince = nanos.getAsLong();
            waiting.add(this);
            change(this, bytes, 1);
            scheduleSweep(this, waitingSince);
            return true;
        }

        /** Gives everything back. */
        @Override
        public void close() {
            boolean freed;
            synchronized (ResponseBudget.this) {
                closed = true;
                writing.remove(this);
                freed = bytes > 0 && !waiting.isEmpty();
                change(this, 0, waiting.remove(this) ? -1 : 0);
            }
            if (freed) {
                admit();
            }
        }
    }
}
