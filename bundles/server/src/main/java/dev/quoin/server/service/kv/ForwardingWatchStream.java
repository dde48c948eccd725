package dev.quoin.server.service.kv;

import dev.quoin.api.mvcc.DuplicateWatchIdException;
import dev.quoin.api.mvcc.EmptyWatchRangeException;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.mvcc.WatchStream;

/** Passes every call to another stream. Subclasses override the calls that they add to. */
public abstract class ForwardingWatchStream implements WatchStream {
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
