package dev.quoin.server.dispatch;

import com.google.protobuf.ByteString;
import dev.quoin.api.mvcc.DuplicateWatchIdException;
import dev.quoin.api.mvcc.EmptyWatchRangeException;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.mvcc.WatchStream;
import dev.quoin.api.rights.CallerListener;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.api.server.WatchRequests;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.server.access.Call;
import dev.quoin.server.access.Call.Kind;
import dev.quoin.server.access.CountedWatchStream;
import dev.quoin.server.access.WatchPermits;
import dev.quoin.server.service.kv.ForwardingWatchStream;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** One bundle's watch streams. A stream ends with the member, with the scope, or when its listener throws. A client's watcher also ends with its right. */
public final class ScopedWatches implements WatchRequests {
    private static final ByteString LEAST_KEY = ByteString.copyFrom(new byte[1]);

    private final Scope scope;
    private final Dispatcher dispatcher;

    public ScopedWatches(Scope scope) {
        this.scope = scope;
        this.dispatcher = new Dispatcher(scope);
    }

    @Override
    public WatchStream open(WatchListener listener, Runnable stopped) throws MemberException {
        Stream stream = new Stream(scope, scope.require(), listener, stopped);
        try {
            scope.add(stream);
        } catch (MemberException closed) {
            stream.close();
            throw closed;
        }
        return stream;
    }

    @Override
    public boolean mayWatch(Caller caller, WatchCreateRequest request) {
        MemberRequests member = scope.source().serving();
        return member != null
                && member.filter().refusal(call(caller, request, null)) == null
                && member.watches().mayWatch();
    }

    @Override
    public void authorize(Caller caller, WatchCreateRequest request, Reply<WatchCreateRequest> reply) {
        dispatcher.dispatch(
                call(caller, request, null),
                reply,
                (member, checked) -> member.watches().authorize(request, checked));
    }

    @Override
    public void authorizeCounted(
            Caller caller, WatchCreateRequest request, WatchStream stream, Reply<WatchCreateRequest> reply) {
        CountedWatchStream counted = ((Stream) stream).stream;
        dispatcher.dispatch(
                call(caller, request, counted),
                counted.releasingOnRefusal(reply),
                (member, checked) -> member.watches().authorize(request, checked));
    }

    @Override
    public int countOf(String user) {
        MemberRequests member = scope.source().serving();
        return member == null ? 0 : member.watcherCounts().getOrDefault(user, 0);
    }

    private static Call call(Caller caller, WatchCreateRequest request, @Nullable CountedWatchStream stream) {
        ByteString key = request.getKey().isEmpty() ? LEAST_KEY : request.getKey();
        return new Call(caller, "Watch", request, Kind.READ, access -> access.read(key, request.getRangeEnd()), stream);
    }

    private static final class Stream extends ForwardingWatchStream implements WatchListener, Scope.Registration {
        private final Scope scope;
        private final Executor executor;
        private final WatchListener listener;
        private final Runnable stopped;

        /** Whether the listener is no longer called. */
        private final AtomicBoolean over = new AtomicBoolean();

        private final CountedWatchStream stream;
        private final boolean acceptsPieces;

        /** Null if the stream watches for the member itself. */
        private final @Nullable WatchPermits permits;

        Stream(Scope scope, MemberRequests member, WatchListener listener, Runnable stopped) throws MemberException {
            this.scope = scope;
            this.executor = member.executor();
            this.listener = listener;
            this.acceptsPieces = listener.acceptsPieces();
            this.stopped = stopped;
            this.permits = listener instanceof CallerListener client
                    ? new WatchPermits(member.filter().permit(client.caller()), client.ownKey(), new Withdrawn(client))
                    : null;
            this.stream = new CountedWatchStream(member.watcherCounts(), member.watches(), this, this::notifyStopped);
            if (permits != null) {
                permits.start();
            }
        }

        @Override
        public long create(WatchSpec spec) throws DuplicateWatchIdException, EmptyWatchRangeException {
            return permits == null ? stream.create(spec) : permits.create(stream, spec);
        }

        @Override
        public boolean cancel(long watchId) {
            boolean known = stream.cancel(watchId);
            if (permits != null) {
                permits.forget(watchId);
            }
            return known;
        }

        @Override
        public boolean offer(long watchId, WatchEvents events) {
            if (permits != null && !permits.allows(watchId)) {
                return true;
            }
            return SafeCaller.call(() -> !over.get() && listener.offer(watchId, events), failure -> {
                scope.failed(failure);
                endAfterFailure();
                return false;
            });
        }

        @Override
        public boolean acceptsPieces() {
            return acceptsPieces;
        }

        @Override
        public void compacted(long watchId, long compactRevision) {
            tell(() -> listener.compacted(watchId, compactRevision));
        }

        private void tell(Runnable callback) {
            if (!over.get() && !scope.run(callback)) {
                endAfterFailure();
            }
        }

        private void endAfterFailure() {
            if (over.compareAndSet(false, true)) {
                executor.execute(() -> {
                    close();
                    scope.run(stopped);
                });
            }
        }

        private void notifyStopped() {
            if (over.compareAndSet(false, true)) {
                scope.run(stopped);
            }
        }

        @Override
        public void end() {
            release();
            notifyStopped();
        }

        @Override
        protected WatchStream delegate() {
            return stream;
        }

        @Override
        public void close() {
            over.set(true);
            scope.remove(this);
            release();
        }

        private void release() {
            stream.close();
            if (permits != null) {
                permits.close();
            }
        }

        private final class Withdrawn implements WatchPermits.Listener {
            private final CallerListener client;

            Withdrawn(CallerListener client) {
                this.client = client;
            }

            @Override
            public void withdrawn(long watchId, MemberException reason) {
                tell(() -> client.withdrawn(watchId, reason));
            }

            @Override
            public void loginEnded(MemberException reason) {
                tell(() -> client.loginEnded(reason));
            }
        }
    }
}
