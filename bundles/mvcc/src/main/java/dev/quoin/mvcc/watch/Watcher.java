package dev.quoin.mvcc.watch;

import org.jspecify.annotations.Nullable;

/** One watcher, guarded by the hub's lock. While it is {@link State#TAKEN}, the catch-up thread moves it on without the lock. */
final class Watcher {

    /** Where a watcher is. */
    enum State {
        /** In the index: has been offered everything published from {@link #next} on. */
        SYNCED,
        /** In the catch-up queue. */
        WAITING,
        /** Owned by the catch-up thread: no other thread may change {@link #next}. */
        TAKEN,
        /** Refused by its listener: waits for the stream to be resumed. */
        STALLED,
        /** Cancelled, compacted or closed: is offered nothing any more. */
        ENDED
    }

    final HubStream stream;
    final long id;
    final WatchRange range;
    final WatchFilter filter;

    /** The compacted revision when the watcher was created. It has a right to all that later compactions delete. */
    final long compactedAtStart;

    /**
     * Every event below this revision has been offered and taken, or is not wanted. For a synced watcher: the first
     * revision it wants, which may lie in the future.
     */
    volatile long next;

    /** The cohort in which it catches up, which does not update {@link #next} for revisions that it does not want. */
    volatile @Nullable Cohort cohort;

    /** No progress below this revision is reported: a client resumes from it, and would see events twice. */
    long progressFloor;

    State state = State.WAITING;

    /** Index in its group's list while it is in a {@link WatcherIndex}. */
    int slot = -1;

    Watcher(HubStream stream, long id, WatchRange range, WatchFilter filter, long next, long compactedAtStart) {
        this.stream = stream;
        this.id = id;
        this.range = range;
        this.filter = filter;
        this.next = next;
        this.compactedAtStart = compactedAtStart;
    }

    /** Returns the first revision that an unsynced watcher still needs. */
    long needed() {
        Cohort in = cohort;
        return in == null ? next : Math.max(next, in.next);
    }

    /** Returns the filter for revision {@link #next}. As in etcd, one that was already compacted has no previous values. */
    WatchFilter filterOfNext() {
        return next == compactedAtStart
                ? new WatchFilter(filter.withoutPuts(), filter.withoutDeletes(), false)
                : filter;
    }
}
