package dev.quoin.v2.v2v3;

import com.google.protobuf.ByteString;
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
import dev.quoin.api.v2store.V2Event;
import dev.quoin.api.v2store.V2Node;
import dev.quoin.api.v2store.V2Watch;
import dev.quoin.api.v2store.V2Watcher;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.rpc.mvccpb.Event;
import dev.quoin.v2.store.KeyStore;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** A v2 watch as a v3 watch of the whole prefix. Each revision is one v2 event; its action is in the action key. */
final class V3Watch implements CallerListener {

    private final KeyLayout layout;
    private final Request request;
    private final V2Watcher watcher;
    private final Runnable accountsChanged;
    private final String path;
    private final AtomicBoolean over = new AtomicBoolean();

    /** Whether the watch starts at a future revision, and so does not see the changes of users and roles before that. */
    private final AtomicBoolean skipsRevisions = new AtomicBoolean();

    V3Watch(KeyLayout layout, Request request, V2Watcher watcher, Runnable accountsChanged) {
        this.layout = layout;
        this.request = request;
        this.watcher = watcher;
        this.accountsChanged = accountsChanged;
        this.path = request.getPath();
    }

    static V2Event removal(String action, V2Node previous, long index) {
        V2Node node =
                new V2Node(previous.key(), null, previous.directory(), 0, 0, List.of(), previous.createdIndex(), index);
        return new V2Event(action, node, previous, false, index);
    }

    V2Watch open(Member member) throws MemberException {
        ByteString key = layout.prefix().concat(ByteString.copyFromUtf8("/"));
        ByteString end = KeyLayout.end(key);
        WatchCreateRequest range =
                WatchCreateRequest.newBuilder().setKey(key).setRangeEnd(end).build();
        if (!member.watches().mayWatch(Caller.ANONYMOUS, range)) {
            throw new MemberException(member.serving() ? EtcdError.PERMISSION_DENIED : EtcdError.STOPPED);
        }
        WatchStream stream = member.watches().open(this, this::end);
        long revision = member.header().getRevision();
        long since = request.getSince();
        long start = since == 0 ? revision + 1 : since < 0 || since == Long.MAX_VALUE ? Long.MAX_VALUE : since + 1;
        skipsRevisions.set(start > revision + 1);
        watcher.started(KeyLayout.index(revision));
        try {
            stream.create(new WatchSpec(0, key, end, start, false, false, true));
        } catch (DuplicateWatchIdException | EmptyWatchRangeException e) {
            throw new IllegalStateException("the only watch of a stream, on a prefix, was refused", e);
        }
        return () -> {
            over.set(true);
            stream.close();
        };
    }

    @Override
    public boolean offer(long watchId, WatchEvents batch) {
        List<Event> events = batch.events();
        int from = 0;
        for (int to = 1; to <= events.size(); to++) {
            if (to == events.size()
                    || events.get(to).getKv().getModRevision()
                            != events.get(from).getKv().getModRevision()) {
                deliver(events.subList(from, to));
                from = to;
            }
        }
        return true;
    }

    /** The client repeats its request, and then gets the error that the history is cleared. */
    @Override
    public void compacted(long watchId, long compactRevision) {
        end();
    }

    @Override
    public Caller caller() {
        return Caller.ANONYMOUS;
    }

    @Override
    public void withdrawn(long watchId, MemberException reason) {
        end();
    }

    /** v3 authentication has been enabled. */
    @Override
    public void loginEnded(MemberException reason) {
        end();
    }

    private void end() {
        over.set(true);
        watcher.ended();
    }

    private void deliver(List<Event> revision) {
        V2Event event = event(revision);
        if (skipsRevisions.getAndSet(false)
                || (event != null && event.node().key().startsWith(KeyStore.ACCOUNTS + "/"))) {
            accountsChanged.run();
        }
        if (event != null && covers(event) && !over.get()) {
            watcher.changed(event);
            if (!request.getStream()) {
                end();
            }
        }
    }

    /** A write's node is its deepest key, a delete's its highest. Null for what a v3 client wrote. */
    private @Nullable V2Event event(List<Event> revision) {
        ByteString actionKey = layout.action();
        String action = null;
        Event subject = null;
        for (Event change : revision) {
            ByteString key = change.getKv().getKey();
            if (key.equals(actionKey)) {
                action = change.getKv().getValue().toStringUtf8();
            } else if (layout.isNode(key)
                    && (subject == null
                            || (key.size() < subject.getKv().getKey().size()) == deletes(change))) {
                subject = change;
            }
        }
        if (action == null || subject == null) {
            return null;
        }
        long index = KeyLayout.index(subject.getKv().getModRevision());
        if (deletes(subject)) {
            return removal(action, layout.node(subject.hasPrevKv() ? subject.getPrevKv() : subject.getKv()), index);
        }
        V2Node previous = subject.hasPrevKv() ? layout.node(subject.getPrevKv()) : null;
        return new V2Event(action, layout.node(subject.getKv()), previous, false, index);
    }

    private static boolean deletes(Event change) {
        return change.getType() == Event.EventType.DELETE;
    }

    private boolean covers(V2Event event) {
        String key = event.node().key();
        return key.equals(path)
                || (request.getRecursive() && key.startsWith(path + "/") && key.indexOf("/_", path.length()) < 0)
                || (event.action().equals("delete") && path.startsWith(key + "/"));
    }
}
