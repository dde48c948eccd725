package dev.quoin.proxy.grpc.watch;

import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.client.Client;
import dev.quoin.client.progress.StreamProgress;
import dev.quoin.client.progress.TokenExpiry;
import dev.quoin.proxy.grpc.call.Caller;
import dev.quoin.proxy.grpc.call.Identity;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.WatchCancelRequest;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchProgressRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.WatchGrpc;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The one stream to the cluster that carries the feeds of an identity. It is open while there are feeds, and resumes each
 * at its revision after a lost connection, a lost leader or a stall. Everything runs on the proxy's loop.
 *
 * <p>A member ignores a progress request while any watch of the stream is behind or starts in the future. So that one
 * client's watch does not silence the others, the request is repeated, and no watch is created with a future revision.
 *
 * <p>A balancer by call counts a silent stream as idle, even if keep-alive pings are sent.
 */
final class Upstream {
    private static final long RETRY_MILLIS = 100;
    private static final long NO_ID = -1;

    /** A feed's watch on the current stream. */
    private static final class Slot {
        final Feed feed;
        /** The member's ID, once it has created the watch. */
        long id = NO_ID;
        /** The store's revision at that time. */
        long createdAt;
        /** Whether it was requested without a start revision. */
        boolean fromNow;
        /** Whether it had no past events to send. */
        boolean caughtUp;

        boolean wantsProgress;

        Slot(Feed feed) {
            this.feed = feed;
        }
    }

    private final Client cluster;
    private final ScheduledExecutorService loop;
    private final Identity identity;
    private final Map<Feed, Slot> slots = new LinkedHashMap<>();
    /** Null while there are no feeds, and between two streams. */
    private @Nullable Stream stream;
    /** The newest revision that the cluster has reported. */
    private long revision;
    /** Whether a read with its identity has been refused since a watch was last created. */
    private boolean readRefused;

    /** @param cluster calls back on the loop */
    Upstream(Client cluster, ScheduledExecutorService loop, Identity identity) {
        this.cluster = cluster;
        this.loop = loop;
        this.identity = identity;
    }

    boolean isEmpty() {
        return slots.isEmpty();
    }

    /** Whether its identity may still read. A member audits each refusal. */
    boolean mayRead() {
        return !readRefused
                && !TokenExpiry.hasPassed(identity.token().isEmpty() ? identity.authorization() : identity.token());
    }

    void readRefused() {
        readRefused = true;
    }

    /** Returns the range of one feed. There must be one. */
    Feeds.Key anyKey() {
        return slots.keySet().iterator().next().key;
    }

    /** Opens the stream again if its member stays behind linearizable reads without advancing. */
    void checkAgainst(ResponseHeader read) {
        if (stream != null) {
            stream.checkAgainst(read);
        }
    }

    void add(Feed feed) {
        Slot slot = new Slot(feed);
        slots.put(feed, slot);
        if (stream != null) {
            stream.create(slot);
        } else if (slots.size() == 1) {
            open();
        }
    }

    void remove(Feed feed) {
        Slot slot = slots.remove(feed);
        Stream current = stream;
        if (current != null && slots.isEmpty()) {
            stream = null;
            current.call.cancel("no watches are left", null);
        } else if (current != null && slot != null && slot.id != NO_ID) {
            current.cancel(slot);
        }
    }

    void requestProgress(Feed feed) {
        Slot slot = slots.get(feed);
        if (slot != null) {
            slot.wantsProgress = true;
            if (stream != null && slot.id != NO_ID) {
                stream.awaitProgress(slot);
            }
        }
    }

    private void open() {
        if (stream == null && !slots.isEmpty()) {
            stream = new Stream();
            slots.values().forEach(stream::create);
        }
    }

    private void later(long millis, Runnable task) {
        var unused = loop.schedule(task, millis, TimeUnit.MILLISECONDS);
    }

    /** Whether another call of the same identity would end in the same way. */
    static boolean isFinal(Status status) {
        return switch (status.getCode()) {
            case UNAUTHENTICATED, PERMISSION_DENIED, INVALID_ARGUMENT, UNIMPLEMENTED, RESOURCE_EXHAUSTED -> true;
            case UNKNOWN -> status.getCause() == null;
            default -> false;
        };
    }

    private static Status reasonOf(WatchResponse canceled) {
        String reason = canceled.getCancelReason();
        Status status = reason.contains("permission denied") ? Status.PERMISSION_DENIED : Status.FAILED_PRECONDITION;
        return status.withDescription(reason.isEmpty() ? "the server canceled the watch" : reason);
    }

    private final class Stream extends ClientCall.Listener<WatchResponse> {
        private final ClientCall<WatchRequest, WatchResponse> call;
        /** A member answers create requests in order, and a refusal has no ID. */
        private final Queue<Consumer<WatchResponse>> creating = new ArrayDeque<>();

        private final Map<Long, Slot> byId = new HashMap<>();
        /** Those that the progress request under way is for. */
        private final Set<Slot> asked = new LinkedHashSet<>();
        /** Those that wait for the next one. */
        private final Set<Slot> toAsk = new LinkedHashSet<>();

        private final Fragments fragments =
                new Fragments(MemoryBudget.PROCESS.account().open(Charge.Kind.REQUEST));
        private final StreamProgress progress = new StreamProgress(!identity.equals(Identity.ANONYMOUS));
        private long progressRound;

        Stream() {
            // With a choice of members, leave one that is cut off from its leader.
            Caller caller = new Caller(identity, cluster.endpoints().size() > 1, "", Context.ROOT);
            call = caller.start(
                    cluster.channel(),
                    WatchGrpc.getWatchMethod(),
                    CallOptions.DEFAULT.withStreamTracerFactory(progress),
                    this);
            call.request(1);
        }

        private boolean isCurrent() {
            return equals(stream);
        }

        void create(Slot slot) {
            slot.fromNow = slot.feed.resumeAt > revision;
            creating.add(response -> created(slot, response));
            call.sendMessage(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(slot.feed.key.key())
                            .setRangeEnd(slot.feed.key.end())
                            .setStartRevision(slot.fromNow ? 0 : slot.feed.resumeAt)
                            .setPrevKv(true)
                            .setFragment(true)
                            .setProgressNotify(true))
                    .build());
        }

        void checkAgainst(ResponseHeader read) {
            StreamProgress.State state = progress.check(read);
            if (state == StreamProgress.State.STALLED) {
                call.cancel("the member has stalled", null);
            } else if (state == StreamProgress.State.BEHIND && creating.isEmpty()) {
                WatchRequest probe = progress.probe(anyKey().key(), read);
                if (probe.hasCreateRequest()) {
                    creating.add(response -> {
                        if (response.getCanceled()) {
                            progress.refused();
                        } else {
                            cancel(response.getWatchId());
                        }
                    });
                }
                call.sendMessage(probe);
            }
        }

        private void cancel(long id) {
            call.sendMessage(WatchRequest.newBuilder()
                    .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(id))
                    .build());
        }

        void cancel(Slot slot) {
            cancel(slot.id);
            byId.remove(slot.id);
            asked.remove(slot);
            toAsk.remove(slot);
            slot.id = NO_ID;
        }

        @Override
        public void onMessage(WatchResponse response) {
            if (!isCurrent()) {
                return;
            }
            // Before the delivery, so that a feed learns whether its next response is waiting.
            call.request(1);
            boolean answersProbe = progress.received(response);
            revision = Math.max(revision, response.getHeader().getRevision());
            Slot slot = byId.get(response.getWatchId());
            if (response.getCreated()) {
                creating.remove().accept(response);
            } else if (response.getWatchId() == Feed.ALL_WATCHES) {
                if (!answersProbe) {
                    progressed(response);
                }
            } else if (slot != null) {
                receive(slot.feed, response);
            } else {
                fragments.clear();
            }
        }

        private void created(Slot slot, WatchResponse response) {
            Feed feed = slot.feed;
            if (response.getCanceled()) {
                feed.fail(reasonOf(response));
                return;
            }
            readRefused = false;
            slot.id = response.getWatchId();
            slot.createdAt = response.getHeader().getRevision();
            slot.caughtUp = feed.resumeAt > slot.createdAt;
            feed.joinable = slot.createdAt >= feed.revision;
            feed.revision = Math.max(feed.revision, slot.createdAt);
            if (!slots.containsKey(feed)) {
                cancel(slot);
            } else if (slot.fromNow && !slot.caughtUp) {
                // Its revision has passed. That is known now, so the next request names it.
                cancel(slot);
                create(slot);
            } else {
                byId.put(slot.id, slot);
                if (slot.wantsProgress) {
                    awaitProgress(slot);
                }
            }
        }

        private void receive(Feed feed, WatchResponse response) {
            long reached = response.getHeader().getRevision();
            feed.revision = Math.max(feed.revision, reached);
            if (response.getEventsCount() == 0) {
                feed.deliverHeld();
            }
            if (response.getCompactRevision() != 0) {
                feed.compacted(response.getCompactRevision());
            } else if (response.getCanceled()) {
                feed.fail(reasonOf(response));
            } else if (response.getEventsCount() > 0) {
                deliver(feed, fragments.add(response));
            } else {
                feed.resumeAt = Math.max(feed.resumeAt, reached + 1);
                feed.progress(response);
            }
        }

        /** As on a member, a revision that is too large counts as compacted: clients list again, and watch from there. */
        private void deliver(Feed feed, WatchResponse whole) {
            long tooLarge = fragments.tooLarge() ? fragments.revision() : 0;
            if (whole.getEventsCount() > 0) {
                feed.receive(whole);
            }
            if (tooLarge > 0) {
                fragments.clear();
                feed.deliverHeld();
                feed.compacted(tooLarge + 1);
            }
        }

        void awaitProgress(Slot slot) {
            if (toAsk.add(slot) && toAsk.size() == 1) {
                later(0, this::beginProgressRound); // One request for all the feeds of a client.
            }
        }

        private void beginProgressRound() {
            if (asked.isEmpty() && !toAsk.isEmpty()) {
                asked.addAll(toAsk);
                toAsk.clear();
                askUntilAnswered(++progressRound);
            }
        }

        private void askUntilAnswered(long round) {
            if (!isCurrent() || round != progressRound) {
                return;
            }
            if (asked.isEmpty()) {
                beginProgressRound();
                return;
            }
            call.sendMessage(WatchRequest.newBuilder()
                    .setProgressRequest(WatchProgressRequest.getDefaultInstance())
                    .build());
            later(RETRY_MILLIS, () -> askUntilAnswered(round));
        }

        private void progressed(WatchResponse response) {
            long reached = response.getHeader().getRevision();
            for (Slot slot : List.copyOf(asked)) {
                slot.feed.deliverHeld();
                // A late answer to a repeated request says nothing about a watch that was created after it.
                if (reached >= slot.createdAt && asked.remove(slot)) {
                    slot.wantsProgress = toAsk.contains(slot);
                    slot.feed.revision = Math.max(slot.feed.revision, reached);
                    if (slot.caughtUp) { // Older members answer even while a watch is behind.
                        slot.feed.resumeAt = Math.max(slot.feed.resumeAt, reached + 1);
                    }
                    slot.feed.progress(response);
                }
            }
            beginProgressRound();
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            fragments.clear();
            boolean wasCurrent = isCurrent();
            if (wasCurrent) {
                // A delivery can end a watch, which must not write to this call any more.
                stream = null;
            }
            List.copyOf(byId.values()).forEach(slot -> slot.feed.deliverHeld());
            if (!wasCurrent) {
                return;
            }
            slots.values().forEach(slot -> slot.id = NO_ID);
            slots.keySet().forEach(feed -> feed.joinable = false);
            if (isFinal(status)) {
                List.copyOf(slots.keySet()).forEach(feed -> feed.fail(status));
            }
            later(RETRY_MILLIS, Upstream.this::open);
        }
    }
}
