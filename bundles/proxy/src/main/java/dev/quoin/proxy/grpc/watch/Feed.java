package dev.quoin.proxy.grpc.watch;

import dev.quoin.calls.stream.Pace;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import io.grpc.Status;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The watchers that receive the events of one watch at the cluster. An {@link Upstream} carries that watch. */
final class Feed {
    /** The watch ID of the answer to a progress request. */
    static final long ALL_WATCHES = -1;

    final Feeds.Key key;
    final Set<Watcher> watchers = new LinkedHashSet<>();
    /** The feed will deliver every event from this revision on. */
    long next;
    /** The newest revision that the cluster has reported on this feed. */
    long revision;

    /** Where a new watch at the cluster must start: at {@link #next}, or later if it has reported progress since. */
    long resumeAt;

    /**
     * False while the member is not known to have reached {@link #revision}. The cluster may have been restored, and a new watcher
     * that joined this feed would then miss its events up to that revision.
     */
    boolean joinable = true;

    private final Feeds feeds;
    private final Upstream upstream;
    private final Pace.Sender pace;
    private final HeldEvents held;

    /** True from a delivery until the loop has run the tasks that arrived during it. */
    private boolean delivering;

    Feed(Feeds feeds, Upstream upstream, Feeds.Key key, long start) {
        this.feeds = feeds;
        this.upstream = upstream;
        this.key = key;
        pace = feeds.pace.sender();
        held = new HeldEvents(feeds.heldMemory);
        next = start;
        resumeAt = start;
    }

    /** Takes the events of whole revisions. While the feed pauses they are held, and count as not yet received. */
    void receive(WatchResponse response) {
        if (delivering) {
            pace.overlapped();
        }
        boolean holds = held.responses() > 0;
        long millis = pace.pauseMillis();
        if ((!holds && millis == 0) || !held.tryAdd(response)) {
            deliverHeld();
            deliver(response, false);
        } else if (!holds) {
            feeds.after(millis, this::deliverHeld);
        }
    }

    /** Ends the pause. It must precede all else that the cluster says of this feed. The feed may close as a result. */
    void deliverHeld() {
        boolean merged = held.responses() > 1;
        WatchResponse response = held.take();
        if (response != null) {
            deliver(response, merged);
        }
    }

    private void deliver(WatchResponse response, boolean merged) {
        if (watchers.isEmpty()) {
            return;
        }
        List<Watcher> receivers = List.copyOf(watchers);
        Batch batch = new Batch(response, receivers.get(0).stream.proxy.fragmentBytes);
        if (batch.lastRevision < next) {
            return; // The feed starts in the future.
        }
        next = batch.lastRevision + 1;
        resumeAt = next;
        joinable = true;
        receivers.forEach(watcher -> watcher.stream.deliver(watcher, batch));
        receivers.forEach(watcher -> watcher.stream.flush());
        pace.sent(receivers.size(), merged);
        if (!delivering) {
            delivering = true;
            feeds.later(() -> delivering = false);
        }
        feeds.advanced(this, receivers.size());
    }

    void progress(WatchResponse response) {
        List.copyOf(watchers).forEach(watcher -> watcher.stream.progress(watcher, response));
    }

    void requestProgress() {
        upstream.requestProgress(this);
    }

    void fail(Status status) {
        detachAll().forEach(watcher -> watcher.stream.fail(watcher, status));
    }

    void compacted(long compactRevision) {
        for (Watcher watcher : detachAll()) {
            if (watcher.next < compactRevision) {
                watcher.stream.compacted(watcher, compactRevision);
            } else if (watcher.stream.isOpen()) {
                feeds.attach(watcher);
            }
        }
    }

    private List<Watcher> detachAll() {
        List<Watcher> orphans = List.copyOf(watchers);
        orphans.forEach(feeds::detach);
        return orphans;
    }

    void close() {
        held.take();
        upstream.remove(this);
    }
}
