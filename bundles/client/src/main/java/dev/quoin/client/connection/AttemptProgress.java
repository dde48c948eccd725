package dev.quoin.client.connection;

import dev.quoin.client.progress.StreamProgress;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.WatchRequest;
import dev.quoin.rpc.etcdserverpb.WatchResponse;
import dev.quoin.rpc.v3electionpb.CampaignRequest;
import dev.quoin.rpc.v3electionpb.LeaderRequest;
import dev.quoin.rpc.v3lockpb.LockRequest;
import io.grpc.MethodDescriptor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tells an endpoint what the responses to one attempt show of its progress. */
final class AttemptProgress {
    final Endpoint endpoint;
    final long started;
    private volatile boolean first = true;

    AttemptProgress(Endpoint endpoint) {
        this.endpoint = endpoint;
        started = endpoint.now();
    }

    /** Whether the call may stay unanswered for as long as another caller holds a lock, or nobody leads. */
    static boolean mayWait(MethodDescriptor<?, ?> method, @Nullable Object request) {
        return request instanceof LockRequest
                || request instanceof CampaignRequest
                || (request instanceof LeaderRequest && !method.getType().serverSendsOneMessage());
    }

    /** Is called on the transport's thread, so a busy executor of the application does not delay it. */
    void part(@Nullable Object request, long bytes) {
        boolean large = bytes >= StreamProgress.LARGE_PART_BYTES;
        note(large || first, needsApplying(request) || (large && request instanceof WatchRequest));
    }

    void message(@Nullable Object request, Object response) {
        note(first, needsApplying(request) || (response instanceof WatchResponse watch && watch.getEventsCount() > 0));
        first = false;
    }

    /** A stream's later small responses answer requests that may be younger than the probe. */
    private void note(boolean mayBeAhead, boolean applied) {
        endpoint.received(mayBeAhead ? started : endpoint.now(), applied);
    }

    private static boolean needsApplying(@Nullable Object request) {
        if (request instanceof TxnRequest txn) {
            return needsApplying(txn.getSuccessList()) || needsApplying(txn.getFailureList());
        }
        return request instanceof PutRequest
                || (request instanceof RangeRequest range && !range.getSerializable())
                || request instanceof DeleteRangeRequest
                || request instanceof LeaseGrantRequest
                || request instanceof LeaseRevokeRequest;
    }

    private static boolean needsApplying(List<RequestOp> operations) {
        for (RequestOp operation : operations) {
            if (!operation.getRequestRange().getSerializable()) {
                return true;
            }
        }
        return false;
    }
}
