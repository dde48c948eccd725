package dev.quoin.client.watch;

import dev.quoin.client.connection.Calls;
import dev.quoin.client.connection.DelayedTask;
import dev.quoin.client.connection.SerialExecutor;
import dev.quoin.client.progress.StreamProgress;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.WatchCancelRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchProgressRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One gRPC stream and the watchers on it. It creates them one at a time, as Go's client does: a creation response does not name
 * its request, and etcd's gRPC proxy does not answer in order. It ends with its last watcher.
 *
 * <p>A watcher is first in {@link #unsent}, then {@link #creating}, and then in {@link #created}. A <i>probe</i> is a request that
 * no user has made: it asks whether the stream's member has fallen behind, as {@link StreamProgress} describes.
 */
final class WatchStream {
    private static final int READ_AHEAD = 4;
    private static final long PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int PROGRESS_REPEATS_MAX = 20;

    /** The client's endpoints when the stream was opened. */
    final List<String> endpoints;

    private final WatchStreams streams;

    /** The watchers that the server has confirmed, by the IDs that it gave them. */
    private final Map<Long, Watcher> created = new LinkedHashMap<>();

    /** The watchers that wait until the creation before theirs is answered. */
    private final Set<Watcher> unsent = new LinkedHashSet<>();

    private final StreamProgress progress;
    private final DelayedTask progressOverdue;
    private volatile @Nullable ClientCall<WatchRequest, WatchResponse> call;

    /** The watcher whose creation is unanswered, or null if that one has left or is a probe. */
    private @Nullable Watcher creating;

    /** The older stream that has refused this stream's first watcher, perhaps because its token has expired. */
    @Nullable
    WatchStream refusedBy;

    private Runnable onEnd = () -> {};

    /** Whether a request to create a watcher is unanswered, even if {@link #creating} is null. */
    private boolean awaitsCreation;

    /** Whether that request is a probe. */
    private boolean probing;

    /** The number of such requests so far. Only the first is sure to have had the client's newest token. */
    private long creations;

    /** How often the current progress request has been sent. */
    private int progressRepeats;

    private boolean ended;

    WatchStream(WatchStreams streams) {
        this.streams = streams;
        endpoints = streams.connection.endpoints.names();
        progress = new StreamProgress(streams.connection.tokens.areUsed());
        progressOverdue = new DelayedTask(streams.connection.transport, this::onProgressOverdue);
    }

    boolean isIdle() {
        return !awaitsCreation;
    }

    int size() {
        return created.size() + unsent.size() + (creating == null ? 0 : 1);
    }

    void add(Watcher watcher) {
        watcher.stream = this;
        unsent.add(watcher);
        createNext();
    }

    void remove(Watcher watcher) {
        long id = watcher.id;
        watcher.stream = null;
        watcher.id = Watcher.NO_ID;
        created.remove(id);
        unsent.remove(watcher);
        if (watcher.equals(creating)) {
            creating = null;
        }
        if (size() == 0) {
            end(Status.OK);
        } else if (id != Watcher.NO_ID) {
            cancel(id);
        }
    }

    private void createNext() {
        if (!awaitsCreation && !unsent.isEmpty()) {
            Watcher next = unsent.iterator().next();
            unsent.remove(next);
            creating = next;
            create(next.nextRequest());
        }
    }

    private void create(WatchCreateRequest request) {
        awaitsCreation = true;
        creations++;
        send(WatchRequest.newBuilder().setCreateRequest(request));
    }

    /** Ends the stream if its member stays behind linearizable reads without advancing. */
    void checkAgainst(ResponseHeader read) {
        StreamProgress.State state = progress.check(read);
        if (state == StreamProgress.State.STALLED) {
            end(Status.UNAVAILABLE.withDescription("the watch's member has stalled, so the watch is opened again"));
        } else if (state == StreamProgress.State.BEHIND && !awaitsCreation && !created.isEmpty()) {
            WatchRequest probe =
                    progress.probe(created.values().iterator().next().key(), read);
            if (probe.hasCreateRequest()) {
                probing = true;
                create(probe.getCreateRequest());
            } else {
                send(probe.toBuilder());
            }
        }
    }

    private void cancel(long id) {
        send(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id)));
    }

    private void send(WatchRequest.Builder request) {
        SafeCaller.run(
                () -> (call == null ? open() : call).sendMessage(request.build()),
                e -> streams.connection.transport.loop.execute(() -> end(Calls.refusedLocally(e))));
    }

    /** Opens the call before the stream is handed to the event loop. The action runs when the stream has ended. */
    void openOnCallersThread(Runnable action) {
        onEnd = action;
        var unused = open();
    }

    boolean hasEnded() {
        return ended;
    }

    private ClientCall<WatchRequest, WatchResponse> open() {
        Executor loop = streams.connection.transport.loop;
        ClientCall<WatchRequest, WatchResponse> opened = Calls.detached(
                streams.channel,
                WatchGrpc.getWatchMethod(),
                streams.options
                        .withExecutor(loop)
                        .withStreamTracerFactory(progress)
                        .withOption(Calls.IDEMPOTENT, true));
        Metadata headers = new Metadata();
        if (endpoints.size() > 1) {
            headers.put(Calls.REQUIRE_LEADER, "true"); // A partitioned member then ends the stream.
        }
        opened.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(WatchResponse response) {
                        loop.execute(() -> SafeCaller.run(
                                () -> {
                                    if (!ended) {
                                        opened.request(1);
                                        route(response);
                                    }
                                },
                                e -> end(Status.ABORTED
                                        .withDescription("the client could not handle a response: " + e)
                                        .withCause(e))));
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        loop.execute(() -> end(status));
                    }
                },
                headers);
        call = opened;
        opened.request(READ_AHEAD);
        return opened;
    }

    /** Passes a response to the watchers that it concerns. One without a watch ID concerns the whole stream. */
    private void route(WatchResponse response) {
        boolean answersProbe = progress.received(response);
        boolean canceled = response.getCanceled() || response.getCompactRevision() != 0;
        Watcher watcher = created.get(response.getWatchId());
        // Before any watcher exists, a cancellation can only be the refusal of the first one, even without the flag
        // "created".
        boolean answersCreation = awaitsCreation && (response.getCreated() || (canceled && creations == 1));
        if (answersCreation) {
            onCreation(response, canceled);
        } else if (watcher != null && canceled) {
            streams.canceled(this, watcher, response, false);
        } else if (watcher != null && response.getSerializedSize() > streams.receiveBytesMax) {
            watcher.fail(Status.RESOURCE_EXHAUSTED.withDescription("gRPC message exceeds maximum size "
                    + streams.receiveBytesMax + ": " + response.getSerializedSize()));
        } else if (watcher != null && !response.getCreated()) {
            watcher.received(response);
        } else if (response.getWatchId() == Watcher.NO_ID && canceled) {
            List.copyOf(created.values()).forEach(each -> streams.canceled(this, each, response, false));
        } else if (answersProbe) {
            // The probe may be older than a user's request for progress, so its answer does not serve that request.
            repeatProgressRequest();
        } else if (response.getWatchId() == Watcher.NO_ID) {
            progressOverdue.cancel();
            for (Watcher asking : select(each -> each.wantsProgress)) {
                asking.wantsProgress = false;
                asking.received(response);
            }
        }
    }

    private void onCreation(WatchResponse response, boolean refused) {
        Watcher watcher = creating;
        if (watcher != null && refused) {
            streams.canceled(this, watcher, response, creations > 1);
        } else if (watcher != null) {
            creating = null;
            watcher.id = response.getWatchId();
            created.put(watcher.id, watcher);
            if (refusedBy != null) {
                streams.replace(refusedBy, this);
                refusedBy = null;
            }
            watcher.created(response);
        } else if (!refused) {
            // Nobody wants this watcher: it was a probe, or its user has closed it in the meantime.
            cancel(response.getWatchId());
            // A server drops a progress request while a watcher starts in the future, as a probe does.
            repeatProgressRequest();
        } else if (probing) {
            progress.refused();
        }
        probing = false;
        awaitsCreation = false;
        createNext();
        streams.assign();
    }

    private void repeatProgressRequest() {
        if (created.values().stream().anyMatch(each -> each.wantsProgress)) {
            requestProgress();
        }
    }

    void requestProgress() {
        progressRepeats = 0;
        // One answer serves all of the stream's watchers that have asked.
        if (!progressOverdue.isScheduled()) {
            sendProgressRequest();
        }
    }

    private void sendProgressRequest() {
        send(WatchRequest.newBuilder().setProgressRequest(WatchProgressRequest.getDefaultInstance()));
        // Another watcher on the stream can make the server drop the request, so it is repeated if no answer comes.
        if (size() > 1 && progressRepeats++ < PROGRESS_REPEATS_MAX) {
            progressOverdue.schedule(PROGRESS_NANOS);
        }
    }

    /**
     * A server reports no progress while any watcher of the stream catches up or starts at a future revision. One that starts in the
     * future has no history to lose, so it moves to another stream, and the request is sent again.
     */
    private void onProgressOverdue() {
        streams.revisions.checkNow(revision -> {
            if (!select(each -> each.wantsProgress && !each.startsAfter(revision))
                    .isEmpty()) {
                streams.isolate(select(each -> each.startsAfter(revision)));
                sendProgressRequest();
            }
        });
    }

    private List<Watcher> select(Predicate<Watcher> condition) {
        return created.values().stream().filter(condition).toList();
    }

    /** Closes the call, and hands the watchers back to {@link WatchStreams}, which resumes or fails them. */
    private void end(Status status) {
        if (ended) {
            return;
        }
        ended = true;
        onEnd.run();
        progressOverdue.cancel();
        List<Watcher> watchers = new ArrayList<>(created.values());
        if (creating != null) {
            watchers.add(creating);
        }
        watchers.addAll(unsent);
        created.clear();
        unsent.clear();
        creating = null;
        for (Watcher watcher : watchers) {
            watcher.stream = null;
            watcher.id = Watcher.NO_ID;
        }
        ClientCall<WatchRequest, WatchResponse> open = call;
        if (open != null) {
            SerialExecutor.runReporting(() -> open.cancel("the watch is closed", null));
        }
        streams.ended(this, watchers, status);
    }
}
