package dev.quoin.api.memory;

import dev.quoin.api.memory.Admission.Verdict;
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

    /** What a call does. Each type of work has shares of the budget that the others cannot take. */
    public enum Work {
        /** A read, or any call that has not been classified. */
        READ,
        /** A read of a single key. */
        KEY_READ,
        /** A call that changes the store, a lease or the cluster. */
        WRITE,
        /** A stream of lease renewals. */
        RENEWAL,
        /** A watch whose client keeps up with its events. */
        WATCH,
        /** A watch that reads past revisions, and whose client has not been found slow. */
        CATCH_UP,
        /** A watch whose client reads slowly. */
        SLOW_WATCH
    }

    /** The end of the text of {@link #dropped}. */
    public static final String RESPONSE_DROPPED = ": the response was dropped; a write may have taken effect";

    private static final MemoryBudget UNLIMITED = new MemoryBudget(Long.MAX_VALUE / 8);

    final Account account;
    final Kind kind;
    final boolean essential;

    /** The charge that {@link Account#open} returned, from which this one descends. It holds the {@link #work} of both. */
    private final Charge root;

    private volatile Work work = Work.READ;

    // Written under this lock, which is taken after the budget's.
    private volatile long bytes;
    /** The class in which the bytes count. It is chosen when the charge grows, and kept while it shrinks. */
    private volatile Share share;

    private Work countedWork = Work.READ;
    private int retained;
    private boolean closed;
    private boolean ended;
    private boolean waited;
    /** Whether the bytes count as {@link Kind#WAITING}, until the wait is over. */
    private volatile boolean parked;

    private @Nullable List<Charge> children;

    Charge(Account account, Kind kind, boolean essential, @Nullable Charge root) {
        this.root = root == null ? this : root;
        this.share = Share.of(kind, Work.READ, true, false);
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

    /**
     * Sets the type of work of a whole call: of this charge, and of all that are related to it through {@link #child} and
     * {@link #sibling}. The bytes that a charge already holds move to the new share when it next grows.
     */
    public void classify(Work type) {
        root.work = type;
    }

    public Work work() {
        return root.work;
    }

    /** Opens another charge of the same connection, which its holder closes. */
    public Charge sibling(Kind otherKind) {
        return new Charge(account, kind == Kind.PEER ? Kind.PEER : otherKind, essential, root);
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

    /**
     * Takes bytes before they are allocated. Returns false if they do not fit, if a charge that waits has the turn, or if this
     * charge has ended.
     */
    public boolean tryAdd(long more) {
        Share target = shareWith(more);
        boolean moves = bytes > 0 && target != share;
        // A request or a response grows only until it is complete. A stream never is, so it takes a turn each time.
        boolean endless = work() != Work.READ && work() != Work.KEY_READ && work() != Work.WRITE;
        boolean admitted = !target.borrows() || (bytesIn(target) > 0 && !endless);
        boolean added = account.budget.addInTurn(this, target, more, admitted);
        if (added && moves) {
            account.budget.released();
        }
        return added;
    }

    /** As {@link #tryAdd}, but up to the limit of the whole budget: for a call that has been admitted and cannot wait. */
    public boolean tryExtend(long more) {
        if (tryAdd(more)) {
            return true;
        }
        boolean freed;
        synchronized (account.budget) {
            synchronized (this) {
                if (ended
                        || (kind != Kind.REQUEST && kind != Kind.RESPONSE)
                        || !couldHold(more)
                        || !account.budget.admission.mayExtend(this, more)) {
                    return false;
                }
                freed = change(more);
            }
        }
        if (freed) {
            account.budget.released();
        }
        return true;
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
        boolean freed;
        synchronized (this) {
            freed = change(Math.max(more, -bytes));
        }
        if (freed) {
            account.budget.released();
        }
    }

    /** As {@link #add}, for a new total. */
    public void set(long total) {
        boolean freed;
        synchronized (this) {
            freed = change(total - bytes);
        }
        if (freed) {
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
        return (more <= MemoryBudget.SMALL_BYTES && !account.budget.isContended() && tryAdd(more))
                || account.budget.addOrEnqueue(this, more, granted);
    }

    /** Whether what this charge holds, and so many more bytes, fit into the share of calls that wait. */
    public boolean canWait(long more) {
        return account.budget.admission.fitsFixed(Share.WAITING, account.usage, (parked ? 0 : bytes) + more);
    }

    /** Whether anything large would fit now. */
    public boolean hasRoom() {
        long more = MemoryBudget.SMALL_BYTES + 1;
        return check(shareWith(more), more) == Verdict.FITS;
    }

    /** Whether {@code more} bytes would fit if the budget were otherwise empty. */
    public boolean couldHold(long more) {
        return bytes + more <= account.budget.admission.bytesMax(kind);
    }

    /** Whether bytes that were counted without room have taken the budget past its limit, and this type of work holds much of it. */
    public boolean isOverdrawn() {
        return account.budget.admission.isOverdrawn(this);
    }

    /** Records that a request was refused because {@code more} bytes did not fit, and returns the error text. */
    public String refusal(long more) {
        account.budget.countRefusal();
        String text = "etcdserver: too many requests";
        return couldHold(more)
                ? text
                : text + ": the request needs more than the " + (account.budget.admission.bytesMax(kind) >> 20)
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

    /** The class of this charge if it grows by so many bytes. */
    Share shareWith(long more) {
        return account.budget.admission.share(this, bytes + more);
    }

    long bytesIn(Share other) {
        return share == other ? bytes : 0;
    }

    synchronized Verdict check(Share target, long more) {
        return ended ? Verdict.PASSABLE : account.budget.admission.check(this, target, more);
    }

    synchronized boolean addIfFits(Share target, long more) {
        boolean fits = check(target, more) == Verdict.FITS;
        if (fits) {
            recount(parked ? Share.WAITING : target, work(), more);
        }
        return fits;
    }

    /** Returns false if the charge has ended. */
    synchronized boolean beginWait() {
        waited = true;
        if (kind == Kind.REQUEST && canWait(0)) {
            parked = true;
            recount(Share.WAITING, countedWork, 0);
        }
        return !ended;
    }

    synchronized Verdict endWaitIfFits(Share target, long more) {
        Verdict verdict = check(target, more);
        if (verdict == Verdict.FITS) {
            parked = false;
            recount(target, work(), more);
        }
        return verdict;
    }

    /** Returns whether a class holds less than before, so that a charge that waits may fit now. */
    private boolean change(long more) {
        if (ended || more == 0) {
            return false;
        }
        if (more < 0 || parked) {
            recount(share, countedWork, more);
            return more < 0;
        }
        Share target = shareWith(more);
        boolean moves = bytes > 0 && target != share;
        recount(target, work(), more);
        return moves;
    }

    private void recount(Share target, Work type, long more) {
        long before = bytes;
        if (target == share && type == countedWork) {
            count(target, type, more);
        } else {
            count(target, type, before + more);
            count(share, countedWork, -before);
            share = target;
            countedWork = type;
        }
        bytes = before + more;
    }

    private void count(Share in, Work type, long more) {
        if (more != 0) {
            account.usage.add(in, type, essential, more);
            account.budget.count(in, type, essential, more);
        }
    }
}
