package dev.quoin.proxy.grpc.watch;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import dev.quoin.api.endpoint.CallContext;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.EventMemory;
import dev.quoin.client.Keys;
import dev.quoin.proxy.grpc.call.Caller;
import dev.quoin.proxy.grpc.call.Futures;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.grpc.etcdserverpb.KVGrpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One client's stream. It handles one request at a time, and reads the next only when its responses have left. */
final class WatchStream extends ServerCall.Listener<WatchRequest> {

    private static final long RETRY_MILLIS = 100;
    private static final int COMPACTED_ID_BYTES = 64;

    final WatchProxy proxy;
    private final ServerCall<WatchRequest, Frame> call;
    private final Caller caller;
    private final Outbox outbox;
    private final Charge memory;
    private final Map<Long, Watcher> watchers = new HashMap<>();
    private final Set<Watcher> paused = new LinkedHashSet<>();
    /** As on a member, the ID of a compacted watch stays in use until the client cancels it. */
    private final Set<Long> compactedIds = new HashSet<>();

    private ResponseHeader header = ResponseHeader.getDefaultInstance();
    private @Nullable ProgressRequest progress;
    private long nextId;
    private long newestEvent;
    private boolean wantsRequest;
    private boolean closed;

    WatchStream(WatchProxy proxy, ServerCall<WatchRequest, Frame> call, Caller caller) {
        this.proxy = proxy;
        this.call = call;
        this.caller = caller;
        outbox =
                new Outbox(call, new EventMemory(CallContext.memory(), bytes -> bytes, proxy::after, System::nanoTime));
        memory = CallContext.memory().child(Charge.Kind.LASTING);
    }

    WatchStream start() {
        call.sendHeaders(new Metadata());
        call.request(1);
        if (caller.requireLeader()) {
            proxy.execute(() -> proxy.leader.add(this));
        }
        return this;
    }

    @Override
    public void onMessage(WatchRequest request) {
        proxy.execute(() -> {
            switch (request.getRequestUnionCase()) {
                case CREATE_REQUEST -> create(request.getCreateRequest());
                case CANCEL_REQUEST -> cancel(request.getCancelRequest().getWatchId());
                case PROGRESS_REQUEST -> requestProgress();
                case REQUESTUNION_NOT_SET -> readNext();
            }
        });
    }

    @Override
    public void onReady() {
        proxy.execute(this::resume);
    }

    @Override
    public void onCancel() {
        proxy.execute(this::release);
    }

    private void readNext() {
        wantsRequest = true;
        resume();
    }

    private void resume() {
        outbox.flush();
        if (closed || !outbox.isEmpty()) {
            return;
        }
        if (!paused.isEmpty() && call.isReady() && outbox.reserveOrWait(this::resume)) {
            List<Watcher> resumed = paused.stream()
                    .sorted(Comparator.comparingLong(watcher -> watcher.next))
                    .toList();
            paused.clear();
            resumed.forEach(proxy.feeds::attach);
        }
        if (wantsRequest) {
            wantsRequest = false;
            call.request(1);
        }
    }

    /** Reads the range with the caller's credentials, which checks the permission and yields the current revision. */
    private void probe(ByteString key, ByteString end, Runnable allowed, Consumer<Status> denied) {
        RangeRequest range = RangeRequest.newBuilder()
                .setKey(key)
                .setRangeEnd(end)
                .setSerializable(true)
                .setCountOnly(true)
                .setLimit(1)
                .build();
        Futures.onDone(proxy.probes.call(caller, KVGrpc.getRangeMethod(), range), proxy.loop, (response, failure) -> {
            Status status = failure == null ? Status.OK : Status.fromThrowable(failure);
            if (closed || call.isCancelled()) {
                return;
            }
            if (status.isOk()) {
                header = response.getHeader();
                allowed.run();
                readNext();
            } else if (caller.requireLeader() && Futures.isNoLeader(status)) {
                close(status);
            } else if (status.getCode() == Status.Code.UNAVAILABLE
                    || status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
                Futures.onDone(
                        Futures.after(proxy.loop, RETRY_MILLIS), (elapsed, never) -> probe(key, end, allowed, denied));
            } else {
                denied.accept(status);
                readNext();
            }
        });
    }

    private void create(WatchCreateRequest request) {
        ByteString key = request.getKey().isEmpty() ? Keys.UNBOUNDED : request.getKey();
        Feeds.Key range = new Feeds.Key(caller.identity(), key, request.getRangeEnd());
        long bytes = Watcher.bytes(range);
        if (!memory.tryAdd(bytes)) {
            refuseUnread(memory.refusal(0));
            readNext();
            return;
        }
        WatchCreateRequest known = request.toBuilder()
                .setUnknownFields(UnknownFieldSet.getDefaultInstance())
                .clearFilters()
                .addAllFilters(request.getFiltersList().stream()
                        .distinct()
                        .filter(type -> type != WatchCreateRequest.FilterType.UNRECOGNIZED)
                        .toList())
                .build();
        probe(
                key,
                range.end(),
                () -> {
                    memory.add(-bytes);
                    add(range, known);
                },
                status -> {
                    memory.add(-bytes);
                    refuseUnread(Futures.describe(status));
                });
    }

    private void add(Feeds.Key range, WatchCreateRequest request) {
        boolean bounded = !range.end().isEmpty() && !range.end().equals(Keys.UNBOUNDED);
        if (bounded && ByteString.unsignedLexicographicalComparator().compare(range.key(), range.end()) >= 0) {
            refuse("mvcc: watcher range is empty");
        } else if (request.getStartRevision() < 0 && proxy.refusesNegativeStart) {
            refuse("etcdserver: mvcc: required revision has been compacted");
        } else if (request.getWatchId() != 0 && isTaken(request.getWatchId())) {
            refuse("mvcc: duplicate watch ID provided on the WatchStream");

        } else {
            Watcher watcher =
                    new Watcher(this, request.getWatchId() == 0 ? freeId() : request.getWatchId(), range, request);
            if (watcher.next == 0) {
                watcher.next = proxy.feeds.now(range, header.getRevision());
                header = header.toBuilder().setRevision(watcher.next - 1).build();
            } else if (request.getStartRevision() < 0) {
                watcher.firstSent = header.getRevision() + 1;
            }
            watchers.put(watcher.id, watcher);
            memory.add(Watcher.bytes(range));
            progress = null;
            send(WatchResponse.newBuilder().setWatchId(watcher.id).setCreated(true));
            proxy.feeds.attach(watcher);
        }
    }

    private boolean isTaken(long id) {
        return watchers.containsKey(id) || compactedIds.contains(id);
    }

    private long freeId() {
        while (isTaken(nextId)) {
            nextId++;
        }
        return nextId++;
    }

    /** Without a new read, the last revision may be old, and a client would take that for a stalled member. */
    private void refuseUnread(String reason) {
        header = header.toBuilder().clearRevision().build();
        refuse(reason);
    }

    private void refuse(String reason) {
        send(WatchResponse.newBuilder()
                .setWatchId(Feed.ALL_WATCHES)
                .setCreated(true)
                .setCanceled(true)
                .setCancelReason(reason));
    }

    private void cancel(long id) {
        Watcher watcher = watchers.get(id);
        if (watcher != null) {
            end(watcher, WatchResponse.newBuilder());
        } else if (compactedIds.remove(id)) {
            memory.add(-COMPACTED_ID_BYTES);
            send(WatchResponse.newBuilder().setWatchId(id).setCanceled(true));
        }
        readNext();
    }

    private void end(Watcher watcher, WatchResponse.Builder response) {
        if (watchers.remove(watcher.id) != null) {
            memory.add(-Watcher.bytes(watcher.key));
        }
        paused.remove(watcher);
        proxy.feeds.detach(watcher);
        send(response.setWatchId(watcher.id).setCanceled(true));
    }

    void compacted(Watcher watcher, long compactRevision) {
        compactedIds.add(watcher.id);
        memory.add(COMPACTED_ID_BYTES);
        end(watcher, WatchResponse.newBuilder().setCompactRevision(compactRevision));
    }

    /** A feed with an expired token cannot resume. The client can: it opens a new stream with a fresh token. */
    void fail(Watcher watcher, Status status) {
        String reason = Objects.toString(status.getDescription(), "");
        if (status.getCode() == Status.Code.PERMISSION_DENIED) {
            end(watcher, WatchResponse.newBuilder().setCancelReason(reason));
        } else {
            close(Status.UNAVAILABLE.withDescription("grpc-proxy: the watch must be opened again: " + reason));
        }
    }

    /** Passes a batch to a watcher. {@link #flush} must follow, after the batch has been passed to all its watchers. */
    void deliver(Watcher watcher, Batch batch) {
        if (closed || batch.lastRevision < watcher.next) {
            return;
        }
        if (!outbox.admit(batch)) {
            watcher.next = Math.max(watcher.next, batch.firstRevision);
            proxy.feeds.detach(watcher);
            paused.add(watcher);
            progress = null;
            if (paused.size() == 1) {
                proxy.execute(this::resume);
            }
            return;
        }
        for (ByteString body : batch.bodies(watcher.view, Math.max(watcher.next, watcher.firstSent))) {
            outbox.add(new Frame(body, watcher.idField));
        }
        // The watcher's filters may have left nothing of what was charged.
        outbox.write();
        watcher.next = batch.lastRevision + 1;
        newestEvent = Math.max(newestEvent, batch.lastRevision);
    }

    void flush() {
        outbox.flushGathered();
    }

    private void requestProgress() {
        if (watchers.isEmpty()) {
            probe(
                    Keys.UNBOUNDED,
                    ByteString.EMPTY,
                    () -> send(WatchResponse.newBuilder().setWatchId(Feed.ALL_WATCHES)),
                    denied -> {});
            return;
        }
        ProgressRequest request = new ProgressRequest();
        progress = request.ask(watchers.values()) ? request : null;
        readNext();
    }

    void progress(Watcher watcher, WatchResponse response) {
        if (closed || !outbox.admitProgress()) {
            return;
        }
        if (response.getWatchId() != Feed.ALL_WATCHES) {
            if (watcher.progressNotify && response.getHeader().getRevision() + 1 >= watcher.next) {
                outbox.send(Frame.of(WatchResponse.newBuilder()
                        .setHeader(response.getHeader())
                        .setWatchId(watcher.id)));
            }
            return;
        }
        // As on a member, a watcher that starts in the future leaves the request unanswered.
        ProgressRequest request = response.getHeader().getRevision() + 1 < watcher.next ? null : progress;
        ResponseHeader reached = request == null ? null : request.report(watcher, response.getHeader());
        if (request == null || reached == null) {
            return;
        }
        // Clients resume all their watches after this revision, so it must not be older than an event they have.
        if (reached.getRevision() >= newestEvent) {
            outbox.send(Frame.of(WatchResponse.newBuilder().setHeader(reached).setWatchId(Feed.ALL_WATCHES)));
            progress = null;
        } else if (!request.ask(watchers.values())) {
            progress = null;
        }
    }

    private void send(WatchResponse.Builder response) {
        if (!closed) {
            ResponseHeader.Builder current = header.toBuilder();
            if (response.getCompactRevision() != 0) {
                current.clearRevision();
            } else if (!response.getCreated()) {
                current.setRevision(Math.max(header.getRevision(), newestEvent));
            }
            outbox.send(Frame.of(response.setHeader(current)));
        }
    }

    boolean isOpen() {
        return !closed;
    }

    void close(Status status) {
        if (!closed) {
            release();
            call.close(status, new Metadata());
        }
    }

    private void release() {
        closed = true;
        watchers.values().forEach(proxy.feeds::detach);
        watchers.clear();
        paused.clear();
        outbox.close();
        memory.close();
        proxy.leader.remove(this);
    }
}
