package dev.quoin.api.memory;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A thread-safe reservation of bytes in a {@link MemoryBudget}. Closing it releases the bytes. */
public final class Charge implements AutoCloseable {
    /** What the bytes are for. */
    public enum Kind {
        /** Memory that a request holds for a short time. */
        REQUEST,
        /** Memory that is held for as long as the client wants, such as a stream, a watcher or a cache entry. */
        LASTING,
        /** What a call holds while it waits for memory. It has a share of its own, and keeps no other call waiting. */
        WAITING,
        /** The traffic of other members. It reduces the room for clients, but is never refused because of them. */
        PEER,
        /** Memory for a response. A call can safely wait for it, because requests never keep it from being granted. */
        RESPONSE
    }

    /** What a call does. Each type of work has shares of the budget that the others cannot take. */
    public enum Work {
        /** A read, or any call that has not been classified. */
        READ,
        /** A read of a single key. Its large responses have their own share, apart from those of other reads. */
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

    /** The suffix of the error text from {@link #dropped}, by which a dropped response can be recognized. */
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

    /** Returns a charge that is never refused, for a request that did not come through the endpoint. */
    public static Charge uncounted() {
        return UNLIMITED.account().open(Kind.REQUEST);
    }

    /** Returns the budget that this charge counts against. */
    public MemoryBudget budget() {
        return account.budget;
    }

    /** Returns the number of bytes that this charge currently holds. */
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

    /** Returns the call's type of work, which is {@link Work#READ} until {@link #classify} changes it. */
    public Work work() {
        return root.work;
    }

    /** Opens another charge for the same call, with an independent lifetime. The caller must close it. */
    public Charge sibling(Kind otherKind) {
        return new Charge(account, kind == Kind.PEER ? Kind.PEER : otherKind, essential, root);
    }

    /** Opens another charge for the same call. This charge keeps a reference to it, and closes it on ending. */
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
     * Tries to reserve more bytes before they are allocated, without waiting. Returns false if they do not fit, if a
     * waiting charge is ahead of this one, or if this charge has ended.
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

    /**
     * Tries {@link #tryAdd}, and then lets a request or response exceed its share, up to the limit of the whole budget.
     * Use it for an admitted call that cannot wait. Returns whether the bytes were reserved.
     */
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

    /** Tries to change the total, by the rules of {@link #tryAdd}. Reducing it always succeeds. */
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

    /** Sets the total number of bytes, whether or not they fit into the budget. */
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
     * Reserves more bytes now, or queues the reservation until they fit, without blocking. A charge can wait for only
     * one amount at a time, and closing it cancels the wait. During the wait, the bytes of a {@link Kind#REQUEST} count
     * as {@link Kind#WAITING} if {@link #canWait} is true.
     *
     * @param granted is run on any thread if the bytes are reserved later; it must not block
     * @return true if the bytes were reserved at once, in which case the callback is not run
     */
    public boolean addOrWait(long more, Runnable granted) {
        return (more <= MemoryBudget.SMALL_BYTES && !account.budget.isContended() && tryAdd(more))
                || account.budget.addOrEnqueue(this, more, granted);
    }

    /** Returns whether this charge's bytes plus the given number fit into the budget's share for waiting calls. */
    public boolean canWait(long more) {
        return account.budget.admission.fitsFixed(Share.WAITING, account.usage, (parked ? 0 : bytes) + more);
    }

    /** Returns whether this charge could now grow by more than {@link MemoryBudget#SMALL_BYTES}. */
    public boolean hasRoom() {
        long more = MemoryBudget.SMALL_BYTES + 1;
        return check(shareWith(more), more) == Verdict.FITS;
    }

    /** Returns whether {@code more} bytes would fit if the budget were otherwise empty. */
    public boolean couldHold(long more) {
        return bytes + more <= account.budget.admission.bytesMax(kind);
    }

    /**
     * Returns whether unconditional charges, such as those of {@link #add}, have pushed the budget over its limit, and
     * this charge's type of work holds a large part of it.
     */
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

    /** Releases the bytes and closes the child charges, as soon as every {@link #retain} has been released. */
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
