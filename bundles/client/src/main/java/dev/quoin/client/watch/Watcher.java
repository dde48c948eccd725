package dev.quoin.client.watch;

import com.google.protobuf.ByteString;
import dev.quoin.client.keys.Namespace;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.mvccpb.Event;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One watch and its position in the history, which it takes from stream to stream. */
public final class Watcher {
    /** Is called on the event loop, and must not block. */
    public interface Sink {
        /** Receives the first creation response, then events with their fragments joined, progress, and a cancellation. */
        void accept(WatchResponse response);

        /** The watcher cannot continue, and is closed. */
        void failed(Status reason);
    }

    /** The ID of a response that belongs to no single watcher. */
    static final long NO_ID = -1;

    /** Whether it continues on another stream after a lost connection. */
    final boolean resumes;

    private final WatchStreams streams;
    private final Namespace namespace;
    private final WatchCreateRequest request;
    private final Sink sink;
    private final List<Event> fragments = new ArrayList<>();

    @Nullable
    WatchStream stream;

    /** The ID that the server has given it on its stream. */
    long id = NO_ID;

    int tokenRenewals;
    boolean wantsProgress;
    private long clusterId;
    private long nextRevision;
    private long storeRevision;
    private long startRevision;
    private boolean everCreated;
    private boolean caughtUp;
    private boolean paused;
    private boolean closed;

    /** Creates a watcher that is not started. Any thread may call this. */
    public Watcher(WatchStreams streams, Namespace namespace, WatchCreateRequest request, boolean resumes, Sink sink) {
        this.streams = streams;
        this.namespace = namespace;
        this.request = namespace.add(request);
        this.resumes = resumes;
        this.sink = sink;
        nextRevision = request.getStartRevision();
    }

    public void start() {
        if (!closed) {
            streams.add(this);
        }
    }

    public void close() {
        closed = true;
        streams.remove(this);
    }

    /** Cancels the watcher at the server, whose history then holds the events until {@link #resume}. */
    void pause() {
        paused = true;
        streams.detach(this);
    }

    void resume() {
        if (paused) {
            paused = false;
            start();
        }
    }

    void requestProgress() {
        wantsProgress = true;
        if (stream != null && id != NO_ID) {
            stream.requestProgress();
        }
    }

    void fail(Status reason) {
        if (!closed) {
            close();
            sink.failed(reason);
        }
    }

    ByteString key() {
        return request.getKey();
    }

    boolean wasCreated() {
        return everCreated;
    }

    /** Returns a revision that the store had reached, and up to which this watcher will not look again. */
    long passedRevision() {
        return Math.min(storeRevision, nextRevision - 1);
    }

    boolean startsAfter(long revision) {
        return startRevision > revision;
    }

    /** The server chooses the ID, since two callers may have chosen the same one. */
    WatchCreateRequest nextRequest() {
        fragments.clear();
        startRevision = nextRevision;
        return request.toBuilder().clearWatchId().setStartRevision(nextRevision).build();
    }

    /** The cluster in whose history the position is; 0 until a response has named it. */
    long clusterId() {
        return clusterId;
    }

    /** Ends the watcher if the response is another cluster's, whose revisions mean something else. */
    private boolean endsAt(ResponseHeader header) {
        if (RevisionCheck.isOtherCluster(clusterId, header)) {
            fail(RevisionCheck.otherCluster(clusterId, header));
            return true;
        }
        clusterId = clusterId == 0 ? header.getClusterId() : clusterId;
        return false;
    }

    void created(WatchResponse response) {
        if (endsAt(response.getHeader())) {
            return;
        }
        long revision = response.getHeader().getRevision();
        if (revision < passedRevision()) {
            // Either this member lags, or the store was restored.
            streams.revisions.checkNow();
        }
        // For a watcher that joins another, etcd's gRPC proxy repeats the start revision, which may be in the future.
        if (revision != startRevision || response.getHeader().getMemberId() != 0) {
            storeRevision = Math.max(storeRevision, revision);
        }
        tokenRenewals = 0;
        if (nextRevision == 0) {
            nextRevision = revision + 1;
        }
        caughtUp = nextRevision > revision;
        if (wantsProgress) {
            requestProgress();
        }
        if (!everCreated) {
            everCreated = true;
            deliver(response);
        }
    }

    void received(WatchResponse response) {
        if (endsAt(response.getHeader())) {
            return;
        }
        long revision = response.getHeader().getRevision();
        storeRevision = Math.max(storeRevision, revision);
        if (response.getFragment()) {
            fragments.addAll(response.getEventsList());
        } else if (response.getEventsCount() > 0) {
            nextRevision =
                    response.getEvents(response.getEventsCount() - 1).getKv().getModRevision() + 1;
            deliver(joined(response));
        } else {
            // Older servers answer a progress request even while the watcher is still catching up.
            if (caughtUp || response.getWatchId() != NO_ID) {
                nextRevision = Math.max(nextRevision, revision + 1);
            }
            deliver(response);
        }
    }

    void canceled(WatchResponse response) {
        deliver(response);
        fail(CancelReasons.statusOf(response));
    }

    private WatchResponse joined(WatchResponse last) {
        if (fragments.isEmpty()) {
            return last;
        }
        WatchResponse whole = last.toBuilder()
                .clearEvents()
                .addAllEvents(fragments)
                .addAllEvents(last.getEventsList())
                .build();
        fragments.clear();
        return whole;
    }

    private void deliver(WatchResponse response) {
        boolean hasCallersId = response.getWatchId() == NO_ID || response.getWatchId() == request.getWatchId();
        // The position has passed these events, so continuing, as after an OutOfMemoryError, would leave a gap.
        SafeCaller.run(
                () -> sink.accept(namespace.remove(
                        hasCallersId
                                ? response
                                : response.toBuilder()
                                        .setWatchId(request.getWatchId())
                                        .build())),
                e -> fail(Status.fromThrowable(e)));
    }
}
