package dev.quoin.server.scope;

import dev.quoin.api.mvcc.DuplicateWatchIdException;
import dev.quoin.api.mvcc.EmptyWatchRangeException;
import dev.quoin.api.mvcc.WatchEvents;
import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.mvcc.WatchStream;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.api.server.WatchRequests;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;

/** One bundle's watch streams. A stream ends with the member, with the scope, or when its listener throws. */
public record ScopedWatches(Scope scope) implements WatchRequests {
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
        return member != null && member.watches().mayWatch(caller, request);
    }

    @Override
    public void authorize(Caller caller, WatchCreateRequest request, Reply<WatchCreateRequest> reply) {
        Reply<WatchCreateRequest> isolated = new IsolatedReply<>(scope, reply);
        try {
            scope.require().watches().authorize(caller, request, isolated);
        } catch (MemberException e) {
            isolated.failed(e);
        }
    }

    @Override
    public void authorizeCounted(
            Caller caller, WatchCreateRequest request, WatchStream stream, Reply<WatchCreateRequest> reply) {
        Reply<WatchCreateRequest> isolated = new IsolatedReply<>(scope, reply);
        try {
            scope.require().watches().authorizeCounted(caller, request, ((Stream) stream).stream, isolated);
        } catch (MemberException e) {
            isolated.failed(e);
        }
    }

    private static final class Stream implements WatchStream, WatchListener, Scope.Registration {
        private final Scope scope;
        private final Executor executor;
        private final WatchListener listener;
        private final Runnable stopped;

        /** Whether the listener is no longer called. */
        private final AtomicBoolean over = new AtomicBoolean();

        private final WatchStream stream;

        Stream(Scope scope, MemberRequests member, WatchListener listener, Runnable stopped) throws MemberException {
            this.scope = scope;
            this.executor = member.executor();
            this.listener = listener;
            this.stopped = stopped;
            this.stream = member.watches().open(this, this::notifyStopped);
        }

        @Override
        public boolean offer(long watchId, WatchEvents events) {
            try {
                return !over.get() && listener.offer(watchId, events);
            } catch (Throwable failure) {
                scope.failed(failure);
                endAfterFailure();
                return false;
            }
        }

        @Override
        public void compacted(long watchId, long compactRevision) {
            if (!over.get() && !scope.run(() -> listener.compacted(watchId, compactRevision))) {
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
            stream.close();
            notifyStopped();
        }

        @Override
        public long create(WatchSpec spec) throws DuplicateWatchIdException, EmptyWatchRangeException {
            return stream.create(spec);
        }

        @Override
        public boolean cancel(long watchId) {
            return stream.cancel(watchId);
        }

        @Override
        public void requestProgress(long watchId) {
            stream.requestProgress(watchId);
        }

        @Override
        public void resume() {
            stream.resume();
        }

        @Override
        public void close() {
            over.set(true);
            scope.remove(this);
            stream.close();
        }
    }
}
