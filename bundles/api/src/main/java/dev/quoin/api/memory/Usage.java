package dev.quoin.api.memory;

import dev.quoin.api.memory.Charge.Kind;
import dev.quoin.api.memory.Charge.Work;
import java.util.concurrent.atomic.AtomicLongArray;

/** The bytes of a budget or of an account, by what they are for. Any thread. */
@SuppressWarnings("EnumOrdinal") // the ordinals only index a private array
final class Usage {
    // The counters of the classes come first. These follow, and count the same bytes again.
    private static final int ESSENTIAL_RESPONSES = Share.ALL.size();
    private static final int OTHER_ESSENTIAL = ESSENTIAL_RESPONSES + 1;
    private static final int OVERSIZED_BY_WORK = OTHER_ESSENTIAL + 1;
    private static final int BY_KIND = OVERSIZED_BY_WORK + Work.values().length;
    private static final int COUNTERS = BY_KIND + Kind.values().length;

    private final AtomicLongArray bytes = new AtomicLongArray(COUNTERS);

    void add(Share share, Work work, boolean essential, long more) {
        bytes.addAndGet(share.ordinal(), more);
        bytes.addAndGet(BY_KIND + share.kind.ordinal(), more);
        if (share == Share.OVERSIZED_RESPONSES) {
            bytes.addAndGet(OVERSIZED_BY_WORK + work.ordinal(), more);
        }
        if (essential && share != Share.WAITING) {
            bytes.addAndGet(share.kind == Kind.RESPONSE ? ESSENTIAL_RESPONSES : OTHER_ESSENTIAL, more);
        }
    }

    long of(Share share) {
        return bytes.get(share.ordinal());
    }

    long of(Kind kind) {
        return bytes.get(BY_KIND + kind.ordinal());
    }

    /** The bytes of one kind that are held for one type of work, in charges of all sizes. */
    long of(Kind kind, Work work) {
        Share small = Share.of(kind, work, true, false);
        Share large = Share.of(kind, work, false, false);
        long oversized = kind == Kind.RESPONSE ? bytes.get(OVERSIZED_BY_WORK + work.ordinal()) : 0;
        return of(small) + (large == small ? 0 : of(large)) + oversized;
    }

    /** What clients hold, except in calls that wait. */
    long clients() {
        return of(Kind.REQUEST) + of(Kind.RESPONSE) + of(Kind.LASTING);
    }

    /** All but what waits. */
    long active() {
        return clients() + of(Kind.PEER);
    }

    /** The part of the reserve that counts against a charge of this kind. Unread responses count only against responses. */
    long essential(Kind kind) {
        return bytes.get(OTHER_ESSENTIAL) + (kind == Kind.RESPONSE ? bytes.get(ESSENTIAL_RESPONSES) : 0);
    }
}
