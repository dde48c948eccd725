package dev.quoin.mvcc.watch;

import dev.quoin.api.mvcc.WatchEvents;
import org.jspecify.annotations.Nullable;

/** Hands events to the watchers that the catch-up thread owns, and returns them to the hub. All methods require the hub's lock. */
final class Handover {
    private final WatchHub hub;
    private final History history;

    Handover(WatchHub hub, History history) {
        this.hub = hub;
        this.history = history;
    }

    /**
     * Returns whether a watcher is still to be served, and cancels it if a compaction has taken events that it needs. Call it after
     * the events were read.
     */
    boolean verify(Watcher watcher) {
        if (watcher.state != Watcher.State.TAKEN) {
            return false;
        }
        long needed = watcher.needed();
        if (history.isIncomplete(needed) || needed < Math.max(watcher.compactedAtStart, history.reclaimedRevision())) {
            hub.endAsCompacted(watcher, Math.max(history.compactRevision(), needed + 1));
            return false;
        }
        return true;
    }

    /** Offers a batch and advances the watcher. If the listener refuses it, the watcher is stalled and the result is false. */
    boolean advance(Watcher watcher, @Nullable WatchEvents batch, long upTo) {
        if (batch != null) {
            if (!watcher.stream.listener.offer(watcher.id, batch)) {
                Cohort.leave(watcher);
                hub.move(watcher, Watcher.State.STALLED);
                return false;
            }
            hub.meters().offered(batch.events().size());
            hub.compactionDelay.delivered(watcher);
        }
        watcher.next = Math.max(watcher.next, upTo + 1);
        return true;
    }

    void putBack(Watcher watcher) {
        Cohort.leave(watcher);
        hub.move(watcher, watcher.next > hub.current() ? Watcher.State.SYNCED : Watcher.State.WAITING);
    }

    /** Returns a watcher unserved, because its stream has refused another one's events. It waits as long as that one does. */
    void putOff(Watcher watcher) {
        Cohort.leave(watcher);
        hub.move(watcher, watcher.stream.stalled.isEmpty() ? Watcher.State.WAITING : Watcher.State.STALLED);
    }
}
