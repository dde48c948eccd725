package dev.quoin.mvcc.watch;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.api.shares.MemoryShare;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the watchers whose next revision is too large for a batch. Only the catch-up thread uses it. */
final class LargeCatchUp {
    /** Refused batches are dropped when no watcher has asked for one for this long. */
    static final long KEPT_MILLIS = 3_000;

    /** Most encoded bytes of one revision for one watcher. A response cannot be cut within a revision. */
    static final int REVISION_BYTES_MAX = (int) MemoryShare.LARGE_REVISION.bytes();

    private static final Logger LOGGER = LoggerFactory.getLogger(LargeCatchUp.class);

    private final WatchHub hub;
    private final History history;
    private final Handover handover;
    private final LongSupplier clock;

    /**
     * The batches of the last pass that streams have refused. Without them a stream would have the whole revision read again for each
     * queue that it empties. The next pass drops them, so they add nothing to the memory that a pass may take.
     */
    private final Map<HubStream, Map<Watcher, WatchEvents>> refused = new HashMap<>();

    private long claimedNanos;

    /** The limit in force, which is {@link #REVISION_BYTES_MAX} except in tests. */
    long revisionBytesMax = REVISION_BYTES_MAX;

    LargeCatchUp(WatchHub hub, History history, Handover handover, LongSupplier clock) {
        this.hub = hub;
        this.history = history;
        this.handover = handover;
        this.clock = clock;
    }

    /** Serves one revision to watchers that are in no cohort, and returns them to the hub. */
    void serve(List<Watcher> watchers, long revision, long target) throws BackendException {
        for (List<Watcher> left = ready(watchers); !left.isEmpty(); left = ready(left)) {
            refused.clear();
            List<LargeRevision.Group> groups = read(left, revision);
            for (LargeRevision.Group group : groups) {
                if (!group.dropped) {
                    deliver(group, group.build(target), revision);
                }
            }
            for (LargeRevision.Group group : groups) {
                if (group.tooLarge) {
                    deliver(group, compress(group, revision, target), revision);
                }
            }
        }
    }

    /** Returns the watchers that need a pass. One whose stream has yet to take the batches of the last pass waits for that. */
    private List<Watcher> ready(List<Watcher> watchers) {
        List<Watcher> ready = new ArrayList<>();
        CatchUp.inChunks(hub, watchers, watcher -> {
            if (!handover.verify(watcher)) {
                return;
            }
            if (hasRefused(watcher.stream)) {
                handover.putOff(watcher);
            } else {
                ready.add(watcher);
            }
        });
        return ready;
    }

    private boolean hasRefused(HubStream stream) {
        Map<Watcher, WatchEvents> batches = refused.get(stream);
        return batches != null && batches.keySet().stream().anyMatch(watcher -> watcher.state != Watcher.State.ENDED);
    }

    private List<LargeRevision.Group> read(List<Watcher> watchers, long revision) throws BackendException {
        try {
            return new LargeRevision(history, watchers, revisionBytesMax).read(revision);
        } catch (BackendException | RuntimeException e) {
            LOGGER.debug("failed to read revision {}; reading it again", revision, e);
            return new LargeRevision(history, watchers, revisionBytesMax).read(revision);
        }
    }

    private @Nullable WatchEvents compress(LargeRevision.Group group, long revision, long target)
            throws BackendException {
        if (group.watchers.stream().noneMatch(watcher -> watcher.stream.acceptsPieces)) {
            return null;
        }
        refused.clear();
        return CompressedEvents.read(history, group.watchers.get(0), revision, target, revisionBytesMax);
    }

    private void deliver(LargeRevision.Group group, @Nullable WatchEvents batch, long revision) {
        CatchUp.inChunks(hub, group.watchers, watcher -> {
            if (!handover.verify(watcher)) {
                return;
            }
            if (group.tooLarge && (batch == null || !watcher.stream.acceptsPieces)) {
                endAsTooLarge(watcher, revision);
            } else {
                offer(watcher, batch);
            }
        });
    }

    private void offer(Watcher watcher, @Nullable WatchEvents batch) {
        claimedNanos = clock.getAsLong();
        if (handover.advance(watcher, batch, watcher.next)) {
            if (batch != null) {
                hub.compactionDelay.deliveredLarge(watcher);
            }
            handover.putBack(watcher);
        } else {
            refused.computeIfAbsent(watcher.stream, stream -> new LinkedHashMap<>())
                    .put(watcher, Objects.requireNonNull(batch));
        }
    }

    /** Offers a watcher the batch that its stream has refused, and returns false if none is kept. It requires the hub's lock. */
    boolean offerAgain(Watcher watcher) {
        Map<Watcher, WatchEvents> batches = refused.get(watcher.stream);
        WatchEvents batch = batches == null ? null : batches.remove(watcher);
        if (batch != null) {
            offer(watcher, batch);
        }
        return batch != null;
    }

    /** Drops the refused batches if their time is over, and returns whether some may still be kept. */
    boolean dropUnclaimed() {
        if (!refused.isEmpty() && clock.getAsLong() - claimedNanos >= TimeUnit.MILLISECONDS.toNanos(KEPT_MILLIS)) {
            refused.clear();
        }
        return !refused.isEmpty();
    }

    /**
     * Cancels a watcher whose next revision does not fit into memory. It is reported as compacted, so that the client lists
     * the keys again and watches from there.
     */
    private void endAsTooLarge(Watcher watcher, long revision) {
        LOGGER.atWarn()
                .addKeyValue("revision", revision)
                .addKeyValue("limit-bytes", revisionBytesMax)
                .log("canceled a watcher as compacted: the events of one revision do not fit into memory");
        hub.endAsCompacted(watcher, revision + 1);
    }
}
