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
 */
final class WatchStream {
    private static final int READ_AHEAD = 4;
    private static final long PROGRESS_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int PROGRESS_REPEATS_MAX = 20;

    /** The client's endpoints when the stream was opened. */
    final List<String> endpoints;

    private final WatchStreams streams;
    private final Map<Long, Watcher> created = new LinkedHashMap<>();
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
    private boolean awaitsCreation;
    private boolean probing;
    private long creations;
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

    private void route(WatchResponse response) {
        boolean answersProbe = progress.received(response);
        boolean canceled = response.getCanceled() || response.getCompactRevision() != 0;
        Watcher watcher = created.get(response.getWatchId());
        if (awaitsCreation && (response.getCreated() || (canceled && creations == 1))) {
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
        if (size() > 1 && progressRepeats++ < PROGRESS_REPEATS_MAX) {
            progressOverdue.schedule(PROGRESS_NANOS);
        }
    }

    /**
     * A server reports no progress while any watcher of the stream catches up or starts at a future revision. The latter have
     * no history to lose, and so can move to another stream.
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
