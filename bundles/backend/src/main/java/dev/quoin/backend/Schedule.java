package dev.quoin.backend;

/**
 * Until when somebody waits for a copy, and how far it should be by now to be there in time. A client that gives up before the
 * end is told of a failure, though the copy goes on: {@code etcdctl defrag} waits for 5 s unless it is told otherwise.
 */
record Schedule(long begunNanos, long nanos) {

    static final Schedule NONE = new Schedule(0, Long.MAX_VALUE);

    /** Of the time; the rest is for what was written meanwhile, and for going over. */
    private static final double SHARE_FOR_COPY = 0.75;

    /** Of the time, by which a copy may be late: it begins slowly. */
    private static final double SHARE_LATE = 0.05;

    /** One that ends so many nanoseconds from now. */
    static Schedule within(long nanos) {
        return nanos == Long.MAX_VALUE ? NONE : new Schedule(System.nanoTime(), nanos);
    }

    /** For how long somebody still waits: 0 once nobody does, {@link Long#MAX_VALUE} where there is no limit. */
    long nanosLeft() {
        return nanos == Long.MAX_VALUE ? nanos : Math.max(0, nanos - (System.nanoTime() - begunNanos));
    }

    /**
     * How long the copy may rest without being late; once nobody waits any more, as long as it likes.
     *
     * @param now {@link System#nanoTime()}
     * @param share of the copy that is done, from 0 to 1
     */
    long spareNanos(long now, double share) {
        if (nanos == Long.MAX_VALUE || now - begunNanos >= nanos) {
            return Long.MAX_VALUE;
        }
        long due = (long) (nanos * (SHARE_LATE + SHARE_FOR_COPY * share));
        return Math.max(0, due - (now - begunNanos));
    }
}
