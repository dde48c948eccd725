package dev.quoin.proxy.grpc.watch;

import com.google.protobuf.ByteString;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import org.jspecify.annotations.Nullable;

/** One watch of a client. */
final class Watcher {
    /** A watcher with a feed of its own, and its watch at the cluster. Its keys come on top. */
    private static final int BYTES = 1 << 10;

    final WatchStream stream;
    final long id;
    /** The ID as a field of a response. */
    final ByteString idField;

    final Feeds.Key key;
    final Batch.View view;
    final boolean progressNotify;
    /** The first revision that has not been queued for the client. */
    long next;
    /** Events before this revision are dropped. A watch from a negative one gets no past events, yet a compaction cancels it. */
    long firstSent;
    /** Null while the watcher is paused. */
    @Nullable
    Feed feed;

    static long bytes(Feeds.Key key) {
        return BYTES + 2L * (key.key().size() + key.end().size());
    }

    Watcher(WatchStream stream, long id, Feeds.Key key, WatchCreateRequest request) {
        this.stream = stream;
        this.id = id;
        idField = Frame.idField(id);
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
