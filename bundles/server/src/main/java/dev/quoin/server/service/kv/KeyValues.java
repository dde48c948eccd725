package dev.quoin.server.service.kv;

import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.Pieces;
import dev.quoin.api.server.Reply;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.rpc.etcdserverpb.CompactionRequest;
import dev.quoin.rpc.etcdserverpb.CompactionResponse;
import dev.quoin.rpc.etcdserverpb.DeleteRangeRequest;
import dev.quoin.rpc.etcdserverpb.DeleteRangeResponse;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.PutRequest;
import dev.quoin.rpc.etcdserverpb.PutResponse;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RangeStreamResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.apply.HeapLimit;
import dev.quoin.server.apply.Outcome;
import dev.quoin.server.apply.SlowRequests;
import dev.quoin.server.apply.TxnApplier;
import dev.quoin.server.proposal.Guard;
import dev.quoin.server.proposal.Guard.Action;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.proposal.QuotaCheck;
import dev.quoin.server.proposal.ReadIndexes;
import dev.quoin.server.proposal.Workers;
import dev.quoin.server.read.ReadFailures;
import dev.quoin.server.read.ReadRetries;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The KV requests. */
public final class KeyValues {

    private static final Logger LOG = LoggerFactory.getLogger(KeyValues.class);

    private final Proposals proposals;
    private final ReadIndexes reads;
    private final Guard guard;
    private final KeyReads responses;
    private final ReadRetries retries;
    private final TxnApplier txns;
    private final QuotaCheck quota;
    private final Workers workers;
    private final SlowRequests slow;

    public KeyValues(
            Supplier<MvccStore> store,
            AppliedIndex applied,
            Proposals proposals,
            ReadIndexes reads,
            Guard guard,
            Headers headers,
            TxnApplier txns,
            QuotaCheck quota,
            Workers workers,
            SlowRequests slow) {
        this.proposals = proposals;
        this.reads = reads;
        this.guard = guard;
        this.retries = new SnapshotWait(store, applied, workers);
        this.responses = new KeyReads(store, headers, txns, workers, retries, slow);
        this.txns = txns;
        this.quota = quota;
        this.workers = workers;
        this.slow = slow;
    }

    public void range(RangeRequest request, Reply<RangeResponse> reply) {
        if (guard.refused(request.getSerializable() ? Action.SERIALIZABLE_READ : Action.READ, reply)) {
            return;
        }
        long began = slow.readBegins();
        read(request, request.getSerializable(), reply, began, () -> responses.range(request, reply, began));
    }

    public void rangeStream(RangeRequest request, Reply<Pieces<RangeStreamResponse>> reply) {
        if (guard.refused(request.getSerializable() ? Action.SERIALIZABLE_READ : Action.READ, reply)) {
            return;
        }
        read(request, request.getSerializable(), reply, slow.readBegins(), () -> responses.rangeStream(request, reply));
    }

    public void put(Caller caller, PutRequest request, Reply<PutResponse> reply) {
        if (guard.refused(Action.WRITE, reply) || quota.refused(request, reply)) {
            return;
        }
        write(guard.entry(caller).setPut(request), PutResponse.class, reply);
    }

    public void deleteRange(Caller caller, DeleteRangeRequest request, Reply<DeleteRangeResponse> reply) {
        if (!guard.refused(Action.WRITE, reply)) {
            write(guard.entry(caller).setDeleteRange(request), DeleteRangeResponse.class, reply);
        }
    }

    public void txn(Caller caller, TxnRequest request, Reply<TxnResponse> reply) {
        if (isReadOnly(request)) {
            if (!guard.refused(Action.READ, reply)) {
                long began = slow.readBegins();
                read(request, isSerializable(request), reply, began, () -> responses.txn(request, reply, began));
            }
            return;
        }
        if (guard.refused(Action.WRITE, reply) || quota.refused(request, reply)) {
            return;
        }
        try {
            EtcdError refusal = txns.preflight(request);
            if (refusal != null) {
                reply.failed(new MemberException(refusal));
                return;
            }
        } catch (BackendException e) {
            if (!retries.retried(e, reply, () -> txn(caller, request, reply))) {
                reply.failed(ReadFailures.of(e));
            }
            return;
        }
        write(guard.entry(caller).setTxn(request), TxnResponse.class, reply);
    }

    public void compact(Caller caller, CompactionRequest request, Reply<CompactionResponse> reply) {
        if (guard.refused(Action.WRITE, reply)) {
            return;
        }
        proposals.propose(guard.entry(caller).setCompaction(request), outcome -> {
            CompletionStage<Void> physical = outcome.physical();
            if (!request.getPhysical() || physical == null) {
                Proposals.deliver(outcome, CompactionResponse.class, reply);
            } else {
                physical.whenComplete((done, failure) -> compacted(outcome, failure, reply));
            }
        });
    }

    private static void compacted(Outcome outcome, @Nullable Throwable failure, Reply<CompactionResponse> reply) {
        if (failure == null) {
            Proposals.deliver(outcome, CompactionResponse.class, reply);
            return;
        }
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        boolean storeIsGone = cause instanceof CancellationException
                || (cause instanceof BackendException && !(cause instanceof CorruptRecordException));
        reply.failed(
                storeIsGone
                        ? new MemberException(EtcdError.STOPPED)
                        : new MemberException(
                                EtcdError.Code.INTERNAL, "etcdserver: compaction failed; see the member's log"));
    }

    /** Every read passes here: a serializable one runs at once, any other after a read index. */
    private void read(Message request, boolean serializable, Reply<?> reply, long began, Runnable read) {
        if (serializable) {
            read.run();
            return;
        }
        reads.whenLinearizable(failure -> {
            if (failure != null) {
                responses.failed(request, reply, began, failure);
                return;
            }
            SafeCaller.run(read::run, e -> {
                // This may be the Raft thread or the apply thread, whose failure stops the member.
                LOG.atError().setCause(e).log("failed to serve a read");
                reply.failed(new MemberException(
                        EtcdError.Code.INTERNAL, "etcdserver: request failed; see the member's log"));
            });
        });
    }

    /** Every put, delete and writing transaction passes here. */
    private <T extends MessageLite> void write(InternalRaftRequest.Builder request, Class<T> type, Reply<T> reply) {
        Proposals.Completion completion = outcome -> responses.written(outcome, type, reply);
        HeapLimit heapLimit = request.hasPut() ? null : quota.deletionLimit();
        if (heapLimit == null) {
            proposals.propose(request, completion);
            return;
        }
        workers.read(reply, () -> {
            try {
                heapLimit.checkDeletions(
                        request.hasTxn() ? deletions(request.getTxn()).toList() : List.of(request.getDeleteRange()));
            } catch (MemberException e) {
                reply.failed(e);
                return;
            }
            proposals.propose(request, completion);
        });
    }

    private static Stream<DeleteRangeRequest> deletions(TxnRequest request) {
        return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
                .flatMap(op -> op.hasRequestDeleteRange()
                        ? Stream.of(op.getRequestDeleteRange())
                        : op.hasRequestTxn() ? deletions(op.getRequestTxn()) : Stream.empty());
    }

    private static boolean isReadOnly(TxnRequest request) {
        return allRanges(request.getSuccessList()) && allRanges(request.getFailureList());
    }

    private static boolean isSerializable(TxnRequest request) {
        return request.getSuccessList().stream()
                        .allMatch(op -> op.getRequestRange().getSerializable())
                && request.getFailureList().stream()
                        .allMatch(op -> op.getRequestRange().getSerializable());
    }

    private static boolean allRanges(List<RequestOp> ops) {
        return ops.stream().allMatch(RequestOp::hasRequestRange);
    }
}
