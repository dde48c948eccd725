package dev.quoin.api.filter;

import com.google.protobuf.Message;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import java.util.List;
import java.util.stream.Stream;
import org.osgi.annotation.versioning.ProviderType;

/** A request and its caller, as a {@link RequestFilter} sees them. Immutable. It holds no password and no token. */
@ProviderType
public interface FilteredRequest {
    /**
     * Returns the RPC's name without its service, such as {@code Put}, {@code Txn} or {@code UserAdd}. It is {@code Watch} for each watcher
     * that is created, and {@code LeaseKeepAlive} for each renewal. Keys are read by {@code Range}, {@code RangeStream},
     * {@code Txn} and {@code Watch}, and as the previous values of writes.
     */
    String method();

    /** Returns the request, such as a {@code PutRequest} or a {@code WatchCreateRequest}. Passwords and their hashes are cleared. */
    Message message();

    /** Returns the caller's user name; empty while authentication is disabled. */
    String user();

    /** Returns whether the caller has the root role, or authentication is disabled. */
    boolean isRoot();

    /**
     * Returns every put that the request could execute: the request itself if it is a {@code Put}, or the puts in both
     * branches of a transaction and of its nested transactions.
     */
    List<PutRequest> puts();

    /**
     * Returns every deletion that the request could execute: the request itself if it is a {@code DeleteRange}, or the deletions in both
     * branches of a transaction and of its nested transactions. A deletion with a {@code range_end} covers a range of keys. The keys that
     * are deleted with their lease are not included.
     */
    default List<DeleteRangeRequest> deletes() {
        if (message() instanceof TxnRequest txn) {
            return deletesOf(txn).toList();
        }
        return message() instanceof DeleteRangeRequest delete ? List.of(delete) : List.of();
    }

    private static Stream<DeleteRangeRequest> deletesOf(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .flatMap(op -> op.hasRequestDeleteRange()
                        ? Stream.of(op.getRequestDeleteRange())
                        : deletesOf(op.getRequestTxn()));
    }

    /**
     * Returns how many watchers the user will have on this member if this request to the Watch service is allowed. The
     * count includes watchers that are still being created, and those created before the filter was registered. It is 0
     * for other requests, and while authentication is disabled.
     */
    int watchers();
}
