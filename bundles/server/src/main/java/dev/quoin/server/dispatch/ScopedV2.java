package dev.quoin.server.dispatch;

import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.RaftStatistics;
import dev.quoin.api.server.V2Reply;
import dev.quoin.api.server.V2Requests;
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Exception;
import dev.quoin.api.v2store.V2Watch;
import dev.quoin.api.v2store.V2Watcher;
import dev.quoin.rpc.etcdserverpb.Member;
import dev.quoin.rpc.etcdserverpb.Request;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** One bundle's v2 requests to one run of the member. A watch ends with the scope, or when its watcher throws. */
public final class ScopedV2 implements V2Requests {
    private final Scope scope;
    private final V2Requests v2;
    private final Executor executor;

    private ScopedV2(Scope scope, MemberRequests member) {
        this.scope = scope;
        this.v2 = member.v2();
        this.executor = member.executor();
    }

    /** Empty while the member does not serve. */
    public static Optional<V2Requests> of(Scope scope) {
        return Optional.ofNullable(scope.source().serving()).map(member -> new ScopedV2(scope, member));
    }

    @Override
    public void execute(Request request, V2Reply reply) {
        v2.execute(request, new IsolatedV2Reply(reply));
    }

    @Override
    public V2Watch watch(Request request, V2Watcher watcher) throws V2Exception, MemberException {
        Watch watch = new Watch(watcher);
        scope.add(watch);
        try {
            watch.registered(v2.watch(request, watch));
            return watch;
        } catch (V2Exception | MemberException | RuntimeException e) {
            scope.remove(watch);
            throw e;
        }
    }

    @Override
    public @Nullable String value(String path) {
        return v2.value(path);
    }

    @Override
    public long treeBytes() {
        return v2.treeBytes();
    }

    @Override
    public long treeGrowth(Request request) {
        return v2.treeGrowth(request);
    }

    @Override
    public byte[] storeStatistics() {
        return v2.storeStatistics();
    }

    @Override
    public RaftStatistics raftStatistics() {
        return v2.raftStatistics();
    }

    @Override
    public long clusterId() {
        return v2.clusterId();
    }

    @Override
    public long raftTerm() {
        return v2.raftTerm();
    }

    @Override
    public long raftIndex() {
        return v2.raftIndex();
    }

    @Override
    public long leader() {
        return v2.leader();
    }

    @Override
    public List<Member> members() {
        return v2.members();
    }

    @Override
    public boolean removed(long memberId) {
        return v2.removed(memberId);
    }

    private final class IsolatedV2Reply extends IsolatedReply<V2Event> implements V2Reply {
        private final V2Reply reply;

        IsolatedV2Reply(V2Reply reply) {
            super(scope, reply);
            this.reply = reply;
        }

        @Override
        public void refused(V2Exception error) {
            if (!scope.run(() -> reply.refused(error))) {
                undelivered();
            }
        }
    }

    private final class Watch implements V2Watch, V2Watcher, Scope.Registration {
        private final V2Watcher watcher;

        /** Whether the watcher is no longer called. */
        private final AtomicBoolean over = new AtomicBoolean();

        private volatile @Nullable V2Watch registration;

        Watch(V2Watcher watcher) {
            this.watcher = watcher;
        }

        void registered(V2Watch watch) {
            registration = watch;
            if (over.get()) {
                watch.cancel();
            }
        }

        @Override
        public void started(long index) {
            // Called even if the scope has closed meanwhile, because the watcher starts its response here.
            if (!scope.run(() -> watcher.started(index))) {
                endAfterFailure();
            }
        }

        @Override
        public void changed(V2Event event) {
            if (!over.get() && !scope.run(() -> watcher.changed(event))) {
                endAfterFailure();
            }
        }

        private void endAfterFailure() {
            ended();
            executor.execute(this::cancel);
        }

        @Override
        public void ended() {
            scope.remove(this);
            if (over.compareAndSet(false, true)) {
                scope.run(watcher::ended);
            }
        }

        @Override
        public void end() {
            ended();
            cancel();
        }

        @Override
        public void cancel() {
            over.set(true);
            scope.remove(this);
            V2Watch watch = registration;
            if (watch != null) {
                watch.cancel();
            }
        }
    }
}
