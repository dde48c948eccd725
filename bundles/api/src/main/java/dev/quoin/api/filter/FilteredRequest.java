package dev.quoin.api.filter;

import com.google.protobuf.Message;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/** A request and its caller, as a {@link RequestFilter} sees them. Immutable. It holds no password and no token. */
@ProviderType
public interface FilteredRequest {
    /**
     * The RPC's name without its service, such as {@code Put}, {@code Txn} or {@code UserAdd}. It is {@code Watch} for each watcher
     * that is created, and {@code LeaseKeepAlive} for each renewal. Keys are read by {@code Range}, {@code RangeStream},
     * {@code Txn} and {@code Watch}, and as the previous values of writes.
     */
    String method();

    /** The request, such as a {@code PutRequest} or a {@code WatchCreateRequest}. Passwords and their hashes are cleared. */
    Message message();

    /** The caller's user name; empty while authentication is disabled. */
    String user();

    /** Whether the caller has the root role, or authentication is disabled. */
    boolean isRoot();

    /** What the request may put: a {@code Put} itself, or the puts in both branches of a transaction, at every depth. */
    List<PutRequest> puts();

    /**
     * For a watcher of the Watch service, how many the user has on this member if this one is created. Those that are being
     * created count, and so do those older than the filter. 0 for other requests, and while authentication is disabled.
     */
    int watchers();
}
