package dev.quoin.api.forwarding;

import dev.quoin.api.mvcc.DuplicateWatchIdException;
import dev.quoin.api.mvcc.EmptyWatchRangeException;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.mvcc.WatchStream;
import org.osgi.annotation.versioning.ConsumerType;

/** A base class for a wrapper of a {@link WatchStream}. It forwards each call to {@link #delegate()}. */
@ConsumerType
public abstract class ForwardingWatchStream implements WatchStream {

    /** Creates a wrapper. */
    protected ForwardingWatchStream() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract WatchStream delegate();

    @Override
    public long create(WatchSpec spec) throws DuplicateWatchIdException, EmptyWatchRangeException {
        return delegate().create(spec);
    }

    @Override
    public boolean cancel(long watchId) {
        return delegate().cancel(watchId);
    }

    @Override
    public void requestProgress(long watchId) {
        delegate().requestProgress(watchId);
    }

    @Override
    public void resume() {
        delegate().resume();
    }

    @Override
    public void close() {
        delegate().close();
    }
}
