package dev.quoin.proxy.grpc.watch;

import dev.quoin.client.Client;
import dev.quoin.client.Watch;
import dev.quoin.proxy.grpc.call.Futures;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import io.grpc.Status;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;

/** One watch at the cluster, and the watchers that receive its events. It resumes by itself after a lost connection. */
final class Feed {
    /** The watch ID of the answer to a progress request. */
    static final long ALL_WATCHES = -1;

    final Feeds.Key key;
    final Set<Watcher> watchers = new LinkedHashSet<>();
    /** The feed will deliver every event from this revision on. */
    long next;
    /** The newest revision that the cluster has reported on this feed. */
    long revision;

    private final Feeds feeds;
    private final Watch watch;
    private long compactRevision;
    private boolean closed;

    Feed(Feeds feeds, Client cluster, Executor loop, Feeds.Key key, long start) {
        this.feeds = feeds;
        this.key = key;
        next = start;
        WatchCreateRequest request = WatchCreateRequest.newBuilder()
                .setKey(key.key())
                .setRangeEnd(key.end())
                .setStartRevision(start)
                .setPrevKv(true)
                .setProgressNotify(true)
                .build();
        watch = cluster.intercept(key.identity()).watch(request, this::receive);
        Futures.onDone(watch.done(), loop, (ignored, failure) -> {
            if (!closed) {
                fail(
                        failure == null
                                ? Status.UNAVAILABLE.withDescription("the proxy is stopping")
                                : Status.fromThrowable(failure));
            }
        });
    }

    private void receive(WatchResponse response) {
        revision = Math.max(revision, response.getHeader().getRevision());
        compactRevision = response.getCompactRevision();
        if (closed || response.getCreated() || response.getCanceled() || compactRevision != 0) {
            return;
        }
        if (response.getEventsCount() == 0) {
            List.copyOf(watchers).forEach(watcher -> watcher.stream.progress(watcher, response));
            return;
        }
        List<Watcher> receivers = List.copyOf(watchers);
        Batch batch = new Batch(response, receivers.get(0).stream.proxy.fragmentBytes);
        next = batch.lastRevision + 1;
        receivers.forEach(watcher -> watcher.stream.deliver(watcher, batch));
        feeds.advanced(this, receivers.size());
    }

    void requestProgress() {
        Futures.onDone(watch.created(), (createdAt, failure) -> watch.requestProgress());
    }

    private void fail(Status status) {
        List<Watcher> orphans = List.copyOf(watchers);
        orphans.forEach(feeds::detach);
        for (Watcher watcher : orphans) {
            if (compactRevision == 0) {
                watcher.stream.fail(watcher, status);
            } else if (watcher.next < compactRevision) {
                watcher.stream.compacted(watcher, compactRevision);
            } else if (watcher.stream.isOpen()) {
                feeds.attach(watcher);
            }
        }
    }

    void close() {
        closed = true;
        watch.close();
    }
}
