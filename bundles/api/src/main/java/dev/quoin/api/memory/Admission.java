package dev.quoin.api.memory;

import dev.quoin.api.memory.Charge.Kind;

/**
 * Decides whether a charge fits. A request or a response fits if its class holds no more than its share, whatever the other
 * classes hold. Beyond that it may borrow unused memory, up to the ceiling of its class. Borrowed memory cannot be taken back,
 * so the total may pass the limit until the borrowers have finished. Any thread.
 *
 * <p>Borrowed memory cannot be taken back, so the usage may exceed the budget until the borrowers have finished. Two
 * rules protect the heap meanwhile. A response above 20 % waits until each other class of large responses has shrunk to
 * 25 %. A large request or response that would take the total above 165 % waits in spite of its share, except for a
 * response when almost no other is held.
 *
 * <p>Memory counts as short while calls wait, or 70 % of the budget are in use.
 */
final class Admission {
    /** A class admits its next charge while its other charges hold no more than this. */
    static final int SHARE_PERCENT = 5;

    /** A response above this size is oversized. */
    static final int OVERSIZED_PERCENT = 20;

    /** The largest request or response. */
    static final int CHARGE_PERCENT_MAX = 70;

    /** What a class of responses can hold without borrowing: its share, and one more charge. */
    private static final int UNBORROWED_PERCENT = SHARE_PERCENT + OVERSIZED_PERCENT;

    /** Protects the heap if several classes each want a charge of nearly the largest size at once. */
    private static final int TOTAL_PERCENT_MAX = 165;

    /** A connection that holds no more than this in a class may add a charge of any size. */
    private static final int CONNECTION_SHARE_PERCENT = 10;

    private final long limit;
    private final Usage all;
    private final Waiters waiters;

    Admission(long limit, Usage all, Waiters waiters) {
        this.limit = limit;
        this.all = all;
        this.waiters = waiters;
    }

    /** The class of a charge once it has so many bytes. */
    Share share(Charge charge, long bytes) {
        return Share.of(
                charge.kind, charge.work(), bytes <= MemoryBudget.SMALL_BYTES, bytes > percent(OVERSIZED_PERCENT));
    }

    /** Whether a charge may grow by {@code more} bytes, and count in {@code share} from then on. */
    Verdict check(Charge charge, Share share, long more) {
        if (fitsReserve(charge, more)) {
            return Verdict.FITS;
        }
        Usage account = charge.account.usage;
        long size = charge.bytes() + more;
        if (!share.borrows()) {
            boolean fits = share.kind == Kind.PEER ? fitsPeers(charge, share, more) : fitsFixed(share, account, more);
            return fits ? Verdict.FITS : Verdict.PASSABLE;
        }
        long connection = account.of(share) - charge.bytesIn(share);
        if (size > bytesMax(charge.kind)
                || (connection > percent(CONNECTION_SHARE_PERCENT)
                        && connection + size > percent(share.connectionPercent))) {
            return Verdict.PASSABLE;
        }
        long others = all.of(share) - charge.bytesIn(share);
        long growth = more + charge.bytesIn(Share.WAITING);
        boolean fits = mayBorrow(share, others + size, growth)
                || (others <= percent(SHARE_PERCENT) && mayUseShare(charge, share, growth));
        return fits ? Verdict.FITS : Verdict.CLASS_FULL;
    }

    private boolean mayBorrow(Share share, long classBytes, long growth) {
        boolean yields = share.yieldsToOversized()
                && classBytes > percent(UNBORROWED_PERCENT)
                && waiters.hasAny(Share.OVERSIZED_RESPONSES);
        return !yields && all.active() + growth <= percent(share.ceilingPercent);
    }

    private boolean mayUseShare(Charge charge, Share share, long growth) {
        // Requests end only through their responses, so a response must never have to wait for requests.
        if (share.small
                || (share.kind == Kind.RESPONSE && all.of(Kind.RESPONSE) - charge.bytes() <= percent(SHARE_PERCENT))) {
            return true;
        }
        if (share == Share.OVERSIZED_RESPONSES) {
            for (Share other : Share.ALL) {
                if (other.yieldsToOversized() && all.of(other) - charge.bytesIn(other) > percent(UNBORROWED_PERCENT)) {
                    return false;
                }
            }
        }
        return all.clients() + growth <= percent(TOTAL_PERCENT_MAX);
    }

    /** For the classes that neither borrow nor make way: {@link Share#LASTING} and {@link Share#WAITING}. */
    boolean fitsFixed(Share share, Usage account, long more) {
        return all.of(share) + more <= percent(share.ceilingPercent)
                && account.of(share) + more <= percent(share.connectionPercent);
    }

    private boolean fitsPeers(Charge charge, Share share, long more) {
        long peers = all.of(Kind.PEER);
        return peers + more <= (share.small ? 3 * limit : limit / 2)
                || (peers - charge.bytes() <= limit / 10 && charge.couldHold(more));
    }

    /** Whether the charge is essential and fits the reserve, which exists even when the total is past the limit. */
    boolean fitsReserve(Charge charge, long more) {
        if (!charge.essential || charge.kind == Kind.WAITING) {
            return false;
        }
        long growth = more + charge.bytesIn(Share.WAITING);
        return charge.account.usage.essential(charge.kind) + growth <= limit / 100
                && (all.active() + growth <= limit || all.essential(charge.kind) + growth <= limit / 8);
    }

    /** Whether a call that was admitted and cannot wait may take more. */
    boolean mayExtend(Charge charge, long more) {
        return all.clients() + more <= limit || holdsLittle(charge, more);
    }

    boolean isOverdrawn(Charge charge) {
        return switch (charge.kind) {
            case PEER -> all.of(Kind.PEER) > limit;
            case RESPONSE -> areResponsesOverdrawn(charge);
            case REQUEST -> !mayExtend(charge, 0);
            case LASTING, WAITING -> all.clients() > limit;
        };
    }

    private boolean areResponsesOverdrawn(Charge charge) {
        // It is direct memory that runs out, which holds one of a request's two copies and nothing that lasts.
        long excess = all.of(Kind.RESPONSE) + all.of(Kind.REQUEST) / 2 - limit;
        if (excess <= 0 || holdsLittle(charge, 0)) {
            return false;
        }
        // A borrower is not cut off because other work has since been admitted within its share.
        Share own = Share.of(Kind.RESPONSE, charge.work(), false, false);
        for (Share other : Share.ALL) {
            if (other != own && other.yieldsToOversized()) {
                excess -= Math.min(all.of(other), percent(UNBORROWED_PERCENT));
            }
        }
        return excess > 0 || all.clients() > percent(TOTAL_PERCENT_MAX);
    }

    /** Work that holds little has not caused an overdraft, so its calls are not the ones to be ended for it. */
    private boolean holdsLittle(Charge charge, long more) {
        return all.of(charge.kind, charge.work()) + more <= percent(UNBORROWED_PERCENT)
                && all.clients() + more <= percent(TOTAL_PERCENT_MAX);
    }

    /** The most that a charge could hold if it were alone. */
    long bytesMax(Kind kind) {
        return switch (kind) {
            case REQUEST, RESPONSE -> percent(CHARGE_PERCENT_MAX);
            case LASTING -> percent(Share.LASTING.connectionPercent);
            case WAITING -> percent(Share.WAITING.connectionPercent);
            case PEER -> 2 * limit;
        };
    }

    long percent(int percent) {
        return limit / 100 * percent;
    }
}
