package dev.quoin.v3.concurrency;

import com.google.protobuf.ByteString;
import dev.quoin.api.memory.Charge;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.mvcc.DuplicateWatchIdException;
import dev.quoin.api.mvcc.EmptyWatchRangeException;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.mvcc.WatchStream;
import dev.quoin.api.rights.CallerListener;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.Member;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.v3.call.EventLoop;
import dev.quoin.v3.call.LoginTimer;
import dev.quoin.v3.kv.KeyValueChecks;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The requests that one Lock or Election call makes, with the identity of that call's client. Confined to the call's
 * event loop, on which all futures complete.
 */
final class Session {

    /** TTL of the lease that is granted to a request without one, as in etcd. */
    private static final long DEFAULT_TTL_SECONDS = 60;

    /** Operations in the largest transaction made here. */
    private static final int TXN_OPS_MAX = 2;

    static final String CANCELED = "context canceled";

    private static final long CLEAN_UP_MILLIS = 1000;

    private final Member member;
    private final Caller caller;
    private final EventLoop loop;
    private final Charge memory;
    private final LoginTimer login;

    /** Covers the largest key-value that the call has read, because the call keeps the leader's key-value. */
    private final Charge read;

    private @Nullable CompletableFuture<?> waiting;
    private boolean cancelled;

    Session(Member member, Caller caller, EventLoop loop, Charge memory) {
        this.memory = memory;
        this.read = memory.child(Charge.Kind.LASTING);
        this.member = member;
        this.caller = caller;
        this.loop = loop;
        this.login = new LoginTimer(loop, caller, this::failWait);
    }

    /** The client is gone: fails the current wait and all later ones. Other requests still work, for cleaning up. */
    void cancel() {
        cancelled = true;
        login.stop();
        failWait(new MemberException(CANCELED));
    }

    boolean isCancelled() {
        return cancelled;
    }

    private void failWait(MemberException failure) {
        if (waiting != null) {
            waiting.completeExceptionally(failure);
        }
    }

    ResponseHeader header(long revision) {
        return member.header().toBuilder().setRevision(revision).build();
    }

    /** The given lease, or a new one if it is 0. */
    CompletableFuture<Long> lease(long given) {
        if (given != 0) {
            return CompletableFuture.completedFuture(given);
        }
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(DEFAULT_TTL_SECONDS).build();
        return this.<LeaseGrantResponse>ask(reply -> member.leases().grant(caller, request, reply))
                .thenApply(LeaseGrantResponse::getID);
    }

    CompletableFuture<RangeResponse> range(RangeRequest request) {
        return ask(reply -> {
            KeyValueChecks.check(request, member.level());
            member.keyValues().range(caller, request, reply);
        });
    }

    CompletableFuture<TxnResponse> txn(TxnRequest request) {
        return txn(caller, request);
    }

    private CompletableFuture<TxnResponse> txn(Caller sender, TxnRequest request) {
        return ask(reply -> {
            KeyValueChecks.check(request, TXN_OPS_MAX, member.level());
            member.keyValues().txn(sender, request, reply);
        });
    }

    /**
     * Sends a transaction that only takes back this call's own write, and so is harmless at any later time. The member sends it as
     * itself, since the caller's token may have expired, and repeats it while the cluster is unavailable and the member runs.
     * The call's memory stays charged for that long. The future has the outcome of the first attempt.
     */
    CompletableFuture<TxnResponse> cleanUp(TxnRequest request) {
        memory.retain();
        return txn(Caller.LOCAL, request).whenComplete((response, thrown) -> {
            if (thrown instanceof MemberException failure
                    && (failure.code() == EtcdError.NO_LEADER.code()
                            || failure.text().equals(EtcdError.AUTH_OLD_REVISION.text())
                            || failure.text().startsWith(EtcdError.TOO_MANY_REQUESTS.text()))
                    && !failure.text().startsWith(EtcdError.STOPPED.text())) {
                var unused = loop.after(CLEAN_UP_MILLIS, () -> {
                    var unusedAttempt = cleanUp(request);
                    memory.release();
                });
            } else {
                memory.release();
            }
        });
    }

    CompletableFuture<DeleteRangeResponse> delete(ByteString key) {
        DeleteRangeRequest request = DeleteRangeRequest.newBuilder().setKey(key).build();
        return ask(reply -> {
            KeyValueChecks.check(request);
            member.keyValues().deleteRange(caller, request, reply);
        });
    }

    /** The first batch of events of a watch; empty if its start revision has been compacted. */
    CompletableFuture<List<Event>> nextEvents(WatchSpec spec) {
        return nextEvents(spec, ByteString.EMPTY);
    }

    /** As {@link #nextEvents(WatchSpec)}, for a wait that also ends when the caller may no longer write its own key. */
    CompletableFuture<List<Event>> nextEvents(WatchSpec spec, ByteString ownKey) {
        CompletableFuture<List<Event>> events = new CompletableFuture<>();
        waiting = events;
        if (cancelled) {
            cancel();
            return events;
        }
        WatchCreateRequest.Builder request = WatchCreateRequest.newBuilder().setKey(spec.key());
        ByteString end = spec.end();
        if (end != null) {
            request.setRangeEnd(end);
        }
        return this.<WatchCreateRequest>ask(reply -> member.watches().authorize(caller, request.build(), reply))
                .thenCompose(permitted -> events.isDone() ? events : watch(spec, ownKey, events));
    }

    private CompletableFuture<List<Event>> watch(
            WatchSpec spec, ByteString ownKey, CompletableFuture<List<Event>> events) {
        login.start(member);
        try {
            Runnable stopped = () -> events.completeExceptionally(new MemberException(EtcdError.STOPPED));
            WatchStream stream = member.watches().open(new FirstBatch(ownKey, events), () -> loop.later(stopped));
            var unused = events.whenComplete((batch, failure) -> stream.close());
            stream.create(spec);
        } catch (MemberException | DuplicateWatchIdException | EmptyWatchRangeException e) {
            events.completeExceptionally(e);
        } catch (IllegalStateException e) {
            // The member closed the stream because it is stopping.
            events.completeExceptionally(new MemberException(EtcdError.STOPPED));
        }
        return events;
    }

    private <R> CompletableFuture<R> ask(Request<R> request) {
        CompletableFuture<R> outcome = new CompletableFuture<>();
        memory.retain();
        var unused = outcome.whenComplete((response, failure) -> memory.release());
        try {
            request.send(new Reply<>() {
                @Override
                public boolean reserve(long bytes) {
                    return bytes <= MemoryBudget.SMALL_BYTES / 8
                            || bytes <= read.bytes()
                            || read.tryExtend(bytes - read.bytes());
                }

                @Override
                public void done(R response) {
                    loop.later(() -> outcome.complete(response));
                }

                @Override
                public void failed(MemberException failure) {
                    loop.later(() -> outcome.completeExceptionally(failure));
                }
            });
        } catch (MemberException e) {
            outcome.completeExceptionally(e);
        }
        return outcome;
    }

    private interface Request<R> {
        void send(Reply<R> reply) throws MemberException;
    }

    private final class FirstBatch implements CallerListener {
        private final ByteString ownKey;
        private final CompletableFuture<List<Event>> events;
        private volatile boolean taken;

        FirstBatch(ByteString ownKey, CompletableFuture<List<Event>> events) {
            this.ownKey = ownKey;
            this.events = events;
        }

        @Override
        public Caller caller() {
            return caller;
        }

        @Override
        public ByteString ownKey() {
            return ownKey;
        }

        @Override
        public void withdrawn(long watchId, MemberException reason) {
            loginEnded(reason);
        }

        @Override
        public void loginEnded(MemberException reason) {
            loop.later(() -> events.completeExceptionally(reason));
        }

        @Override
        public boolean offer(long watchId, WatchEvents batch) {
            if (taken) {
                return false;
            }
            List<Event> offered = batch.events();
            if (!offered.isEmpty()) {
                taken = true;
                loop.later(() -> events.complete(offered));
            }
            return true;
        }

        @Override
        public void compacted(long watchId, long compactRevision) {
            loop.later(() -> events.complete(List.of()));
        }
    }
}
