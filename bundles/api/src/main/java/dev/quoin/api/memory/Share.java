package dev.quoin.api.memory;

import dev.quoin.api.memory.Charge.Kind;
import dev.quoin.api.memory.Charge.Work;
import java.util.List;

/**
 * The classes of charges. Each has its own counter and its own queue, and {@link Admission} guarantees each a share of the
 * budget. Memory that is released is offered to the classes in this order.
 *
 * <p>A charge is small up to 32 KiB. A transaction's request counts as a write, and its response counts as a read if
 * the transaction has only ranges. A watcher is slow if it reads less than about 1 MB/s.
 *
 * <p>Within a class, connections take turns, and the calls of one connection keep their order. Unless a connection is
 * at its own limit, its next call is overtaken at most once by each other connection. Only essential calls skip the
 * queue: keep-alives, deletes, compactions, health checks and metrics. They have a reserve of an eighth of the budget,
 * of which one connection gets 1 % of the budget.
 */
enum Share {
    SMALL_PEER(Kind.PEER, true, 0, 0),
    LARGE_PEER(Kind.PEER, false, 0, 0),
    SMALL_WRITE_RESPONSES(Kind.RESPONSE, true, 90, 35),
    SMALL_READ_RESPONSES(Kind.RESPONSE, true, 90, 35),
    /** Responses above {@link Admission#OVERSIZED_PERCENT}. They may wait for long, so no other response queues behind them. */
    OVERSIZED_RESPONSES(Kind.RESPONSE, false, 80, 20),
    LARGE_WRITE_RESPONSES(Kind.RESPONSE, false, 80, 20),
    RENEWAL_RESPONSES(Kind.RESPONSE, false, 80, 20),
    EVENTS(Kind.RESPONSE, false, 80, 20),
    LARGE_KEY_RESPONSES(Kind.RESPONSE, false, 80, 20),
    LARGE_READ_RESPONSES(Kind.RESPONSE, false, 80, 20),
    /** The renewals that a stream has read ahead, once they are no longer small. */
    RENEWALS(Kind.REQUEST, false, 90, 45),
    SMALL_WRITES(Kind.REQUEST, true, 90, 45),
    SMALL_READS(Kind.REQUEST, true, 90, 45),
    LARGE_WRITES(Kind.REQUEST, false, 70, 35),
    LARGE_READS(Kind.REQUEST, false, 70, 35),
    PAST_EVENTS(Kind.RESPONSE, false, 60, 20),
    SLOW_EVENTS(Kind.RESPONSE, false, 60, 20),
    LASTING(Kind.LASTING, false, 50, 45),
    WAITING(Kind.WAITING, false, 40, 30);

    static final List<Share> ALL = List.of(values());

    final Kind kind;
    final boolean small;

    /**
     * Requests and responses may exceed their share until the whole budget is this full. For {@link #LASTING} and
     * {@link #WAITING} it limits the class itself. Peers have other limits.
     */
    final int ceilingPercent;

    /** What one connection may hold in this class. */
    final int connectionPercent;

    Share(Kind kind, boolean small, int ceilingPercent, int connectionPercent) {
        this.kind = kind;
        this.small = small;
        this.ceilingPercent = ceilingPercent;
        this.connectionPercent = connectionPercent;
    }

    static Share of(Kind kind, Work work, boolean small, boolean oversized) {
        return switch (kind) {
            case PEER -> small ? SMALL_PEER : LARGE_PEER;
            case LASTING -> LASTING;
            case WAITING -> WAITING;
            case REQUEST -> ofRequest(work, small);
            case RESPONSE -> oversized && !small ? OVERSIZED_RESPONSES : ofResponse(work, small);
        };
    }

    private static Share ofRequest(Work work, boolean small) {
        return switch (work) {
            case WRITE -> small ? SMALL_WRITES : LARGE_WRITES;
            case RENEWAL -> small ? SMALL_WRITES : RENEWALS;
            case READ, KEY_READ, WATCH, CATCH_UP, SLOW_WATCH -> small ? SMALL_READS : LARGE_READS;
        };
    }

    private static Share ofResponse(Work work, boolean small) {
        return switch (work) {
            case WRITE -> small ? SMALL_WRITE_RESPONSES : LARGE_WRITE_RESPONSES;
            case READ -> small ? SMALL_READ_RESPONSES : LARGE_READ_RESPONSES;
            case KEY_READ -> small ? SMALL_READ_RESPONSES : LARGE_KEY_RESPONSES;
            case RENEWAL -> small ? SMALL_WRITE_RESPONSES : RENEWAL_RESPONSES;
            case WATCH -> EVENTS;
            case CATCH_UP -> PAST_EVENTS;
            case SLOW_WATCH -> SLOW_EVENTS;
        };
    }

    /** Whether the class holds clients' requests or responses, which borrow the memory that other classes leave unused. */
    boolean borrows() {
        return kind == Kind.REQUEST || kind == Kind.RESPONSE;
    }

    /** Whether the class has to leave room for an oversized response that waits. */
    boolean yieldsToOversized() {
        return kind == Kind.RESPONSE && !small && this != OVERSIZED_RESPONSES;
    }
}
