package dev.quoin.api.server;

import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchStream;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import org.osgi.annotation.versioning.ProviderType;

/** The Watch service of the v3 API. */
@ProviderType
public interface WatchRequests {

    /**
     * Opens a stream on which watchers can be created. The caller must close it.
     *
     * @param stopped is run once when the member stops serving, after which the stream delivers nothing
     * @throws MemberException with {@link EtcdError#STOPPED} if the member is not serving
     */
    WatchStream open(WatchListener listener, Runnable stopped) throws MemberException;

    /** Returns whether the caller may watch the requested keys. Check each watcher before creating it. */
    boolean mayWatch(Caller caller, WatchCreateRequest request);

    /**
     * Checks asynchronously whether the caller may watch the requested keys. Unlike {@link #mayWatch}, it reports the
     * reason for a refusal, and can wait for a token that another member has just issued.
     *
     * @param reply takes the request if it is permitted; usually on the calling thread
     */
    void authorize(Caller caller, WatchCreateRequest request, Reply<WatchCreateRequest> reply);

    /**
     * Checks a watcher as {@link #authorize} does, and counts it against its user's limit until it ends. If the watcher
     * is permitted, the next action on the stream must be to create it or to close the stream.
     *
     * @param stream the stream, returned by {@link #open}, on which the watcher will be created
     */
    void authorizeCounted(
            Caller caller, WatchCreateRequest request, WatchStream stream, Reply<WatchCreateRequest> reply);

    /** Returns how many counted watchers a user has on this member; 0 while it is not serving. */
    int countOf(String user);
}
