package dev.quoin.server.access;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.quoin.api.auth.AuthState;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.filter.RequestFilter;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.mvcc.RangeContent;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.server.access.filter.ClientRequest;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The keys under {@link RequestFilter#SETTINGS_PREFIX}, which only root may write while {@link RequestFilter#SETTINGS_ROLE} exists.
 * Like filters, the rule holds before a request is proposed and not when it is applied, where etcd members would decide otherwise.
 *
 * <p>A role is the switch because only root can add one, through any member and whichever bundles run. Adding it raises the auth
 * revision, so a write that was admitted before is refused if it is applied afterwards.
 *
 * <p>The rule holds whichever filters run. Once the member has applied a key there, only root can delete a range that
 * includes the prefix.
 */
public record FilterSettings(Supplier<MvccStore> store) {
    private static final ByteString PREFIX = ByteString.copyFromUtf8(RequestFilter.SETTINGS_PREFIX);

    /** The prefix ends with a slash, which {@code 0} follows. */
    private static final ByteString END = PREFIX.substring(0, PREFIX.size() - 1).concat(ByteString.copyFromUtf8("0"));

    private static final ByteString UNBOUNDED = ByteString.copyFrom(new byte[1]);
    private static final Comparator<ByteString> ORDER = ByteString.unsignedLexicographicalComparator();

    /** Whether the call may write these keys while they are reserved for root. */
    boolean needRoot(AuthState state, Call call) {
        return state.enabled()
                && call.kind() == Call.Kind.WRITE
                && state.permissionsOf(RequestFilter.SETTINGS_ROLE) != null
                && areWrittenBy(call.request());
    }

    private boolean areWrittenBy(@Nullable Message request) {
        if (request instanceof PutRequest put) {
            return put.getKey().startsWith(PREFIX);
        } else if (request instanceof DeleteRangeRequest delete) {
            ByteString key = delete.getKey();
            ByteString end = delete.getRangeEnd();
            boolean reachesIn =
                    ORDER.compare(key, PREFIX) < 0 && (end.equals(UNBOUNDED) || ORDER.compare(end, PREFIX) > 0);
            // While there are no settings, any user may delete a range that includes the prefix, as in etcd.
            return key.startsWith(PREFIX) || (reachesIn && exist());
        }
        return request instanceof TxnRequest txn
                && (areWrittenBy(txn.getSuccessList()) || areWrittenBy(txn.getFailureList()));
    }

    private boolean areWrittenBy(List<RequestOp> branch) {
        for (RequestOp op : branch) {
            if (areWrittenBy(ClientRequest.unwrap(op))) {
                return true;
            }
        }
        return false;
    }

    private boolean exist() {
        try {
            return store.get().range(PREFIX, END, 0, 0, RangeContent.COUNT).count() > 0;
        } catch (CompactedException | FutureRevisionException | BackendException e) {
            // Assume that settings exist, which requires root.
            return true;
        }
    }
}
