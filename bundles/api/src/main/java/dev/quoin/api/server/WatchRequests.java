package dev.quoin.api.server;

import dev.quoin.api.mvcc.WatchListener;
import dev.quoin.api.mvcc.WatchStream;
import dev.quoin.rpc.etcdserverpb.WatchCreateRequest;
import org.osgi.annotation.versioning.ProviderType;

/** The Watch service of the v3 API. */
@ProviderType
public interface WatchRequests {

    /**
     * Opens a stream of watchers.
     *
     * @param stopped run once when the member stops serving: the stream is dead then
     * @throws MemberException with {@link EtcdError#STOPPED} where the member is not serving
     */
    WatchStream open(WatchListener listener, Runnable stopped) throws MemberException;

    /** Whether the caller may watch what the request asks for; to be called before each watcher is made. */
    boolean mayWatch(Caller caller, WatchCreateRequest request);

    /**
     * The same with the reason for a refusal, and with time to learn of a token that another member has just issued.
     *
     * @param reply takes the request if it is permitted; usually on the calling thread
     */
    default void authorize(Caller caller, WatchCreateRequest request, Reply<WatchCreateRequest> reply) {
        if (mayWatch(caller, request)) {
            reply.done(request);
        } else {
            reply.failed(new MemberException(EtcdError.PERMISSION_DENIED));
        }
    }

    /**
     * The same for a watcher that is counted against its user's limit until it ends. If it is permitted, the caller's
     * next step on the stream must be to create it, or to close the stream.
     *
     * @param stream from {@link #open}
     */
    default void authorizeCounted(
            Caller caller, WatchCreateRequest request, WatchStream stream, Reply<WatchCreateRequest> reply) {
        authorize(caller, request, reply);
    }

    /** How many counted watchers a user has on this member; 0 while it is not serving. */
    default int countOf(String user) {
        return 0;
    }
}
