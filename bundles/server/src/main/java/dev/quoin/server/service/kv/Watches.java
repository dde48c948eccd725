package dev.quoin.server.service.kv;

import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchStream;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import dev.quoin.server.proposal.Guard;
import dev.quoin.server.proposal.Guard.Action;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** The watch streams, which end when the member stops. */
public final class Watches {

    private final Function<WatchListener, WatchStream> opener;
    private final Guard guard;
    private final Set<Runnable> open = new LinkedHashSet<>();
    private boolean stopped;

    public Watches(Function<WatchListener, WatchStream> opener, Guard guard) {
        this.opener = opener;
        this.guard = guard;
    }

    public WatchStream open(WatchListener listener, Runnable whenStopped) throws MemberException {
        EtcdError refusal = guard.refusal(Action.READ);
        if (refusal != null) {
            throw new MemberException(refusal);
        }
        synchronized (open) {
            if (stopped) {
                throw new MemberException(EtcdError.STOPPED);
            }
            open.add(whenStopped);
        }
        WatchStream stream = opener.apply(listener);
        return new ForwardingWatchStream() {
            @Override
            protected WatchStream delegate() {
                return stream;
            }

            @Override
            public void close() {
                synchronized (open) {
                    open.remove(whenStopped);
                }
                stream.close();
            }
        };
    }

    /** Whether this member's state allows a new watcher. */
    public boolean mayWatch() {
        return guard.refusal(Action.ADMINISTER) == null;
    }

    public void authorize(WatchCreateRequest request, Reply<WatchCreateRequest> reply) {
        if (!guard.refused(Action.ADMINISTER, reply)) {
            reply.done(request);
        }
    }

    /** Ends all streams, and refuses new ones. */
    public void stopped() {
        synchronized (open) {
            stopped = true;
        }
        endAll();
    }

    public void endAll() {
        List<Runnable> ended;
        synchronized (open) {
            ended = new ArrayList<>(open);
            open.clear();
        }
        ended.forEach(Runnable::run);
    }
}
