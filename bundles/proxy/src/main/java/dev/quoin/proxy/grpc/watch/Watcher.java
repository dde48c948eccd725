package dev.quoin.proxy.grpc.watch;

import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import org.jspecify.annotations.Nullable;

/** One watch of a client. */
final class Watcher {
    final WatchStream stream;
    final long id;
    final Feeds.Key key;
    final Batch.View view;
    final boolean progressNotify;
    /** The first revision that has not been queued for the client. */
    long next;
    /** Null while the watcher is paused. */
    @Nullable
    Feed feed;

    Watcher(WatchStream stream, long id, Feeds.Key key, WatchCreateRequest request) {
        this.stream = stream;
        this.id = id;
        this.key = key;
        progressNotify = request.getProgressNotify();
        view = new Batch.View(
                request.getPrevKv(),
                request.getFiltersList().contains(WatchCreateRequest.FilterType.NOPUT),
                request.getFiltersList().contains(WatchCreateRequest.FilterType.NODELETE),
                request.getFragment());
        next = request.getStartRevision() < 0 ? 1 : request.getStartRevision();
    }
}
