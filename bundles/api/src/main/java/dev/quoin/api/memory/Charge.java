package dev.quoin.api.memory;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The bytes that one holder has taken from a {@link MemoryBudget}. Closing it gives them back. Any thread. */
public final class Charge implements AutoCloseable {
    /** What the bytes are for. */
    public enum Kind {
        /** A request, which is soon gone. */
        REQUEST,
        /** What stays for as long as the client likes: a stream, a watcher, a waiter, a cache entry. */
        LASTING,
        /** What a call holds while it waits for memory. It has a share of its own, and keeps no other call waiting. */
        WAITING,
        /** The traffic of other members. It reduces the room for clients, but is never refused because of them. */
        PEER,
        /** A response. It is admitted before requests, and whatever they hold, so its call may wait for it. */
        RESPONSE
    }

    /** The end of the text of {@link #dropped}. */
    public static final String RESPONSE_DROPPED = ": the response was dropped; a write may have taken effect";

    private static final MemoryBudget UNLIMITED = new MemoryBudget(Long.MAX_VALUE / 8);

    final Account account;
    final Kind kind;
    final boolean essential;

    // Written under this lock, which is taken after the budget's.
    private volatile long bytes;
    private int retained;
    private boolean closed;
    private boolean ended;
    private boolean waited;
    /** Whether the bytes count as {@link Kind#WAITING}, until the wait is over. */
    private volatile boolean parked;

    private @Nullable List<Charge> children;

    Charge(Account account, Kind kind, boolean essential) {
        this.account = account;
        this.kind = kind;
        this.essential = essential;
    }

    /** A charge that is never refused, for a request that did not come through the endpoint. */
    public static Charge uncounted() {
        return UNLIMITED.account().open(Kind.REQUEST);
    }

    public MemoryBudget budget() {
        return account.budget;
    }

    public long bytes() {
        return bytes;
    }

    /** Opens another charge of the same connection, which its holder closes. */
    public Charge sibling(Kind otherKind) {
        return account.open(kind == Kind.PEER ? Kind.PEER : otherKind, essential);
    }

    /** Opens another charge of the same connection, which ends with this one at the latest. This one keeps a reference to it. */
    public Charge child(Kind childKind) {
        Charge child = sibling(childKind);
        synchronized (this) {
            if (!ended) {
                if (children == null) {
                    children = new ArrayList<>(2);
                }
                children.add(child);
                return child;
            }
        }
        child.close();
        return child;
    }

    /** Takes bytes before they are allocated. Returns false if they do not fit, or if the charge has ended. */
    public boolean tryAdd(long more) {
        if (more <= MemoryBudget.SMALL_BYTES) {
            return addIfFits(more);
        }
        // One at a time: several large ones could each see the same room.
        synchronized (account.budget) {
            return addIfFits(more);
        }
    }

    /** As {@link #tryAdd}, but up to the limit of the whole budget: for a call that has been admitted and cannot wait. */
    public boolean tryExtend(long more) {
        if (tryAdd(more)) {
            return true;
        }
        synchronized (account.budget) {
            synchronized (this) {
                boolean fits = !ended
                        && (kind == Kind.REQUEST || kind == Kind.RESPONSE)
                        && couldHold(more)
                        && account.budget.fitsLimit(more);
                if (fits) {
                    change(more);
                }
                return fits;
            }
        }
    }

    /** As {@link #tryAdd}, for a new total. A smaller one always fits. */
    public boolean trySet(long total) {
        long more = total - bytes;
        if (more > 0) {
            return tryAdd(more);
        }
        set(total);
        return true;
    }

    /** Charges bytes that are already allocated, whether or not they fit. A negative number releases bytes. */
    public void add(long more) {
        synchronized (this) {
            change(Math.max(more, -bytes));
        }
        if (more < 0) {
            account.budget.released();
        }
    }

    /** As {@link #add}, for a new total. */
    public void set(long total) {
        long more;
        synchronized (this) {
            more = total - bytes;
            change(more);
        }
        if (more < 0) {
            account.budget.released();
        }
    }

    /**
     * Takes bytes now, or as soon as they fit. A charge waits for one amount at a time, and until it is closed. What a
     * {@link Kind#REQUEST} holds counts as {@link Kind#WAITING} meanwhile, if {@link #canWait}.
     *
     * @param granted runs when they have been taken later, on any thread; must not block
     * @return true if they were taken now
     */
    public boolean addOrWait(long more, Runnable granted) {
        return (more <= MemoryBudget.SMALL_BYTES && !account.budget.isContended() && addIfFits(more))
                || account.budget.addOrEnqueue(this, more, granted);
    }

    /** Whether what this charge holds, and so many more bytes, fit into the share of calls that wait. */
    public boolean canWait(long more) {
        return account.budget.fitsWaiting(account.usage, (parked ? 0 : bytes) + more);
    }

    /** Whether anything large would fit now. */
    public boolean hasRoom() {
        return fits(MemoryBudget.SMALL_BYTES + 1);
    }

    /** Whether {@code more} bytes would fit if the budget were otherwise empty. */
    public boolean couldHold(long more) {
        return bytes + more <= account.budget.bytesMax(this);
    }

    /** Whether bytes that were counted without room have taken the budget past its limit. */
    public boolean isOverdrawn() {
        return account.budget.isOverdrawn(this);
    }

    /** Records that a request was refused because {@code more} bytes did not fit, and returns the error text. */
    public String refusal(long more) {
        account.budget.countRefusal();
        String text = "etcdserver: too many requests";
        return couldHold(more)
                ? text
                : text + ": the request needs more than the " + (account.budget.bytesMax(this) >> 20)
                        + " MiB that the memory budget allows; send or ask for less, or give the server more memory";
    }

    /**
     * Records that a response was dropped for lack of memory, and returns the text for its client. The request may have
     * been applied, so this must not go with a status that means a refusal.
     */
    public String dropped() {
        account.budget.countRefusal();
        return "etcdserver: out of memory for responses" + RESPONSE_DROPPED;
    }

    /** Keeps the bytes counted after {@link #close}, until {@link #release}: for work that goes on when its client has left. */
    public synchronized void retain() {
        retained++;
    }

    /** Undoes one {@link #retain}. */
    public void release() {
        synchronized (this) {
            retained--;
        }
        endIfFree();
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        endIfFree();
    }

    private void endIfFree() {
        List<Charge> open;
        boolean queued;
        boolean held;
        synchronized (this) {
            if (!closed || retained > 0 || ended) {
                return;
            }
            held = bytes > 0;
            change(-bytes);
            ended = true;
            queued = waited;
            open = children;
            children = null;
        }
        if (queued) {
            account.budget.dequeue(this);
        }
        if (open != null) {
            open.forEach(Charge::close);
        }
        if (held || queued) {
            account.budget.released();
        }
    }

    private boolean fits(long more) {
        return parked ? account.budget.fits(this, 0, bytes + more) : account.budget.fits(this, bytes, more);
    }

    synchronized boolean addIfFits(long more) {
        if (ended || !fits(more)) {
            return false;
        }
        change(more);
        return true;
    }

    /** Returns false if the charge has ended. */
    synchronized boolean beginWait() {
        waited = true;
        park(kind == Kind.REQUEST && canWait(0));
        return !ended;
    }

    synchronized boolean endWaitIfFits(long more) {
        boolean added = addIfFits(more);
        if (added) {
            park(false);
        }
        return added;
    }

    private void park(boolean waits) {
        if (parked != waits) {
            count(waits ? Kind.WAITING : kind, bytes);
            count(waits ? kind : Kind.WAITING, -bytes);
            parked = waits;
        }
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // under the lock; volatile for readers without it
    private void change(long more) {
        if (!ended && more != 0) {
            bytes += more;
            count(parked ? Kind.WAITING : kind, more);
        }
    }

    private void count(Kind as, long more) {
        account.usage.add(as, essential, more);
        account.budget.count(as, essential, more);
    }
}
