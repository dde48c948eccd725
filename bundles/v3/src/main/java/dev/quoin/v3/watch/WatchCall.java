package dev.quoin.v3.watch;

import dev.quoin.api.endpoint.CallContext;
import dev.quoin.api.mvcc.DuplicateWatchIdException;
import dev.quoin.api.mvcc.EmptyWatchRangeException;
import dev.quoin.api.mvcc.EventPieces;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.api.mvcc.WatchStream;
import dev.quoin.api.rights.CallerListener;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.calls.member.Statuses;
import dev.quoin.calls.stream.Pace;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.v3.call.LeaderMonitor;
import dev.quoin.v3.call.LoginTimer;
import dev.quoin.v3.call.MemberSlot;
import dev.quoin.v3.call.MessageWriter;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One watch stream.
 *
 * <p>The member offers batches on its own threads; they go to {@link PendingBatches}. All else happens on the stream's event
 * loop: requests, frames, and what is answered to requests. So the answer to a create request always leaves before the
 * watcher's first batch, and no batch leaves after the answer to a cancel request.
 */
final class WatchCall extends ServerCall.Listener<WatchRequest> implements CallerListener, LeaderMonitor.Dependent {

    /** Watch id in answers that belong to no watcher. */
    static final long NO_WATCHER = -1;

    /** A watcher of this stream: whether it accepts fragmented responses, and the bytes charged for it. */
    private record Watching(boolean fragment, int bytes) {}

    private final ServerCall<WatchRequest, Frame> call;
    private final WatchLoop shared;
    private final WatchSettings settings;
    private final Caller caller;
    private final PendingBatches pending = new PendingBatches();
    private final Outbox outbox;
    private final Pace.Sender pace;
    private final StreamMemory memory;
    private final ProgressTimer progress;
    private final LoginTimer login;
    private final Map<Long, Watching> watchers = new HashMap<>();

    private @Nullable Member member;
    private @Nullable WatchStream stream;
    private boolean asked;
    private volatile boolean ended;

    WatchCall(ServerCall<WatchRequest, Frame> call, WatchLoop shared, WatchSettings settings, Caller caller) {
        this.call = call;
        this.shared = shared;
        this.settings = settings;
        this.caller = caller;
        this.outbox = new Outbox(call);
        this.pace = shared.pace.sender();
        this.memory = new StreamMemory(CallContext.memory(), shared.loop, pending, !MessageWriter.supported(call));
        this.progress = new ProgressTimer(shared.loop, settings.progressMillis(), this::requestProgress);
        this.login = new LoginTimer(shared.loop, caller, expired -> end(Statuses.of(expired)));
    }

    void start(MemberSlot slot, boolean requiresLeader) {
        shared.leader.admit(this, requiresLeader, () -> open(slot, requiresLeader));
    }

    private void open(MemberSlot slot, boolean requiresLeader) {
        try {
            Member present = slot.require(requiresLeader);
            stream = present.watches()
                    .open(this, () -> shared.loop.later(() -> end(StreamEnd.whyStopped(present, this))));
            member = present;
        } catch (MemberException e) {
            end(Statuses.of(e));
            return;
        }
        if (requiresLeader) {
            shared.leader.add(this);
        }
        call.setOnReadyThreshold(Outbox.READY_BYTES.get());
        call.sendHeaders(new Metadata());
        readOn();
    }

    // From the member, on its threads.

    @Override
    public boolean offer(long watchId, WatchEvents events) {
        boolean taken = memory.offer(watchId, events);
        announce();
        return taken;
    }

    @Override
    public boolean acceptsPieces() {
        return MessageWriter.supported(call);
    }

    @Override
    public void compacted(long watchId, long compactRevision) {
        pending.compacted(watchId, compactRevision);
        announce();
    }

    @Override
    public Caller caller() {
        return caller;
    }

    @Override
    public void withdrawn(long watchId, MemberException reason) {
        // In the queue, so that no progress notification overtakes it and hides the events that the watcher has missed.
        pending.withdrawn(watchId, Objects.requireNonNullElse(WatchPermit.cancelReason(reason), reason.text()));
        announce();
    }

    @Override
    public void loginEnded(MemberException reason) {
        shared.loop.later(() -> end(Statuses.of(reason)));
    }

    private void announce() {
        if (pending.announce()) {
            shared.loop.later(this::flushAtPace);
        }
    }

    private void flushAtPace() {
        long millis = pace.pauseMillis();
        if (millis > 0 && shared.loop.hasTimers()) {
            shared.loop.after(millis, () -> flush(true));
        } else {
            flush();
        }
    }

    // From the client, on the event loop.

    @Override
    public void onMessage(WatchRequest request) {
        asked = false;
        WatchStream open = stream;
        if (ended || open == null || member == null) {
            return;
        }
        switch (request.getRequestUnionCase()) {
            case CREATE_REQUEST -> create(open, member, request.getCreateRequest());
            case CANCEL_REQUEST ->
                cancel(open, member, request.getCancelRequest().getWatchId(), "");
            case PROGRESS_REQUEST -> open.requestProgress(NO_WATCHER);
            // etcd ignores requests of an unknown type.
            case REQUESTUNION_NOT_SET -> {}
        }
        flush();
    }

    @Override
    public void onReady() {
        flush();
    }

    @Override
    public void onHalfClose() {
        // As in etcd the watchers live on until the client goes.
    }

    @Override
    public void onCancel() {
        ended = true;
        release();
    }

    @Override
    public void leaderLost() {
        end(Statuses.of(EtcdError.NO_LEADER));
    }

    private void create(WatchStream open, Member present, WatchCreateRequest request) {
        if (request.getStartRevision() < 0 && present.level().atLeast(CompatibilityLevel.V3_5)) {
            send(Answers.refused(present.header(), EtcdError.COMPACTED.text()));
            return;
        }
        int bytes = StreamMemory.watcherBytes(request);
        String noMemory = memory.addWatcher(bytes);
        if (noMemory != null) {
            send(Answers.refused(present.header(), noMemory));
            return;
        }
        // No further request is read until this one is decided, so that answers keep their order.
        asked = true;
        WatchPermit permit = new WatchPermit(shared.loop, () -> ended, refusal -> {
            asked = false;
            if (!ended) {
                if (authorized(open, present.header(), request, refusal)) {
                    login.start(present);
                } else {
                    memory.removeWatcher(bytes);
                }
                flush();
            }
        });
        if (hasTakenId(request)) {
            // A watcher with a duplicate ID will not be created, so it must not be counted.
            present.watches().authorize(caller, request, permit);
        } else {
            present.watches().authorizeCounted(caller, request, open, permit);
        }
    }

    /** Returns whether the requested watch ID is in use. A compacted watcher keeps its ID until the client cancels it. */
    private boolean hasTakenId(WatchCreateRequest request) {
        return request.getWatchId() != 0 && watchers.containsKey(request.getWatchId());
    }

    /** Returns whether the watcher was created. */
    private boolean authorized(
            WatchStream open, ResponseHeader header, WatchCreateRequest request, @Nullable MemberException refusal) {
        if (refusal != null) {
            String reason = WatchPermit.cancelReason(refusal);
            if (reason == null) {
                end(Statuses.of(refusal));
            } else {
                send(Answers.refused(header, reason));
            }
            return false;
        }
        try {
            if (hasTakenId(request)) {
                throw new DuplicateWatchIdException();
            }
            long id = open.create(WatchSpecs.of(request, header.getRevision()));
            watchers.put(id, new Watching(request.getFragment(), StreamMemory.watcherBytes(request)));
            if (pending.drop(NO_WATCHER)) {
                // Clients apply a stream's progress notification to all its watchers. The queued one was not valid for
                // the new watcher, so another is requested.
                open.requestProgress(NO_WATCHER);
            }
            if (request.getProgressNotify()) {
                progress.add(id);
            }
            send(Answers.created(header, id));
            return true;
        } catch (DuplicateWatchIdException | EmptyWatchRangeException e) {
            send(Answers.refused(header, e.getMessage()));
        } catch (IllegalStateException e) {
            // The member has closed the stream, and its notification has not reached this loop yet.
            end(Statuses.of(EtcdError.STOPPED));
        }
        return false;
    }

    private void cancel(WatchStream open, Member present, long watchId, String reason) {
        Watching watching = watchers.get(watchId);
        if (watching == null) {
            return;
        }
        open.cancel(watchId);
        watchers.remove(watchId);
        memory.removeWatcher(watching.bytes());
        pending.drop(watchId);
        progress.remove(watchId);
        send(Answers.canceled(present.header(), watchId, reason));
    }

    private void requestProgress(long watchId) {
        WatchStream open = stream;
        if (open != null) {
            open.requestProgress(watchId);
        }
    }

    private void flush() {
        flush(false);
    }

    /** Writes what is pending as far as the connection takes it. */
    private void flush(boolean paused) {
        pending.looked();
        Member present = member;
        WatchStream open = stream;
        if (ended || present == null || open == null) {
            return;
        }
        boolean drained = outbox.write();
        int responses = 0;
        while (drained) {
            PendingBatches.Batch batch = pending.poll(paused);
            if (batch == null) {
                break;
            }
            long began = System.nanoTime();
            write(batch, open, present);
            drained = outbox.write();
            shared.meters.sent(batch.eventCount(), System.nanoTime() - began);
            responses++;
        }
        drained &= outbox.flush();
        pace.sent(responses, pending.takeOverlap());
        memory.flushed(outbox.heldBytes(), drained);
        if (drained) {
            if (pending.takeResume()) {
                memory.whenRoom(this::resume);
            }
            readOn();
        }
    }

    private void resume() {
        WatchStream open = stream;
        if (open != null) {
            open.resume();
        }
    }

    private void write(PendingBatches.Batch batch, WatchStream open, Member present) {
        long watchId = batch.watchId();
        List<WatchEvents> events = batch.events();
        Watching watching = watchers.get(watchId);
        if (!batch.cancelReason().isEmpty()) {
            cancel(open, present, watchId, batch.cancelReason());
        } else if (events.isEmpty()) {
            writeCompacted(watchId, batch.compactRevision(), present);
        } else if (watching != null && events.get(0) instanceof EventPieces large) {
            shared.frames.lazy(watchId, large, present, watching.fragment()).forEach(outbox::add);
        } else if (watching != null && watching.fragment()) {
            shared.frames
                    .pieces(watchId, events, present, settings.fragmentBytes())
                    .forEach(outbox::add);
        } else if (watching != null || watchId == NO_WATCHER) {
            outbox.add(shared.frames.of(watchId, events, present));
        }
        if (batch.hasEvents()) {
            progress.sent(watchId);
        }
    }

    /** As in etcd, the id stays taken until the client cancels it. */
    private void writeCompacted(long watchId, long compactRevision, Member present) {
        if (watchers.containsKey(watchId)) {
            progress.remove(watchId);
            send(Answers.compacted(present.header(), watchId, compactRevision));
        }
    }

    private void send(WatchResponse response) {
        long began = System.nanoTime();
        outbox.add(Frames.of(response));
        outbox.write();
        outbox.flush();
        shared.meters.sentControl(System.nanoTime() - began);
    }

    /** Asks for the next request, but only while the client keeps up with reading the responses. */
    private void readOn() {
        if (!ended && !asked && call.isReady()) {
            asked = true;
            call.request(1);
        }
    }

    private void end(Status status) {
        if (!ended) {
            ended = true;
            release();
            call.close(status, new Metadata());
        }
    }

    private void release() {
        pending.close();
        outbox.clear();
        memory.close();
        progress.stop();
        login.stop();
        shared.leader.remove(this);
        watchers.clear();
        WatchStream open = stream;
        stream = null;
        if (open != null) {
            open.close();
        }
    }
}
