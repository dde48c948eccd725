package dev.quoin.v3.concurrency;

import com.google.protobuf.ByteString;
import dev.quoin.api.mvcc.WatchSpec;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.RangeRequest;
import dev.quoin.rpc.etcdserverpb.RangeResponse;
import dev.quoin.rpc.etcdserverpb.RequestOp;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.rpc.etcdserverpb.TxnRequest;
import dev.quoin.rpc.etcdserverpb.TxnResponse;
import dev.quoin.rpc.mvccpb.KeyValue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one lock or election. Each waiter watches only its predecessor, so a release wakes one of them.
 *
 * <p>Calls with the same lease share a key, on any member, and a waiting call that is given up removes it. That must not delete
 * what another call has been granted. So a call removes the key only if it was the last to write it, and a call that finds
 * another one's write writes the key again before it waits or is granted.
 */
final class KeyQueue {

    private final Session session;
    private final ByteString prefix;
    private final ByteString end;

    KeyQueue(Session session, ByteString name) {
        this.session = session;
        this.prefix = name.concat(ByteString.copyFromUtf8("/"));
        // The character after the slash.
        this.end = name.concat(ByteString.copyFromUtf8("0"));
    }

    /**
     * The result of joining.
     *
     * @param written the revision at which this call wrote the key, or 0 if it did not
     * @param first whether no key is ahead of it
     */
    record Joined(Ticket ticket, ResponseHeader header, long written, boolean first) {}

    /** Reads the oldest key. */
    RangeRequest first() {
        return oneByCreation(RangeRequest.SortOrder.ASCEND).build();
    }

    /** Watches for keys that are written after a revision. */
    WatchSpec putsAfter(long revision) {
        return new WatchSpec(0, prefix, end, revision + 1, false, true, false);
    }

    /**
     * Adds the lease's key, unless it is there; lease 0 stands for a new lease.
     *
     * @param value the key's value, or null to keep that of an existing key
     */
    CompletableFuture<Joined> join(long givenLease, @Nullable ByteString value) {
        return session.lease(givenLease).thenCompose(lease -> {
            Ticket absent = new Ticket(prefix.concat(ByteString.copyFromUtf8(Long.toString(lease, 16))), 0, lease);
            RequestOp owner = RequestOp.newBuilder().setRequestRange(first()).build();
            TxnRequest request = absent.update(value == null ? ByteString.EMPTY : value).toBuilder()
                    .addSuccess(owner)
                    .addFailure(RequestOp.newBuilder().setRequestRange(absent.read()))
                    .addFailure(owner)
                    .build();
            return session.txn(request)
                    .thenCompose(response -> response.getSucceeded()
                            ? CompletableFuture.completedFuture(written(
                                    new Ticket(
                                            absent.key(), response.getHeader().getRevision(), lease),
                                    response.getHeader(),
                                    response))
                            : takeOver(response, lease, value));
        });
    }

    private CompletableFuture<Joined> takeOver(TxnResponse found, long lease, @Nullable ByteString value) {
        KeyValue own = found.getResponses(0).getResponseRange().getKvs(0);
        Ticket ticket = new Ticket(own.getKey(), own.getCreateRevision(), lease);
        ByteString wanted = value == null ? own.getValue() : value;
        CompletableFuture<Boolean> settled = wanted.equals(own.getValue())
                        && isFirst(ticket, found.getResponses(1).getResponseRange())
                ? neverWaited(ticket)
                : CompletableFuture.completedFuture(false);
        return settled.thenCompose(unchanged -> {
            if (unchanged) {
                return CompletableFuture.completedFuture(new Joined(ticket, found.getHeader(), 0, true));
            } else if (session.isCancelled()) {
                return CompletableFuture.failedFuture(new MemberException(Session.CANCELED));
            }
            return session.txn(ticket.update(wanted).toBuilder()
                            .addSuccess(RequestOp.newBuilder().setRequestRange(first()))
                            .build())
                    .thenCompose(response -> response.getSucceeded()
                            ? CompletableFuture.completedFuture(written(ticket, found.getHeader(), response))
                            : join(lease, value));
        });
    }

    /** No call removes a key that was the first from its creation on, so asking for it again writes nothing, as in etcd. */
    private CompletableFuture<Boolean> neverWaited(Ticket ticket) {
        return session.range(first().toBuilder()
                        .setRevision(ticket.revision())
                        .setKeysOnly(true)
                        .setSerializable(true)
                        .build())
                .handle((then, compacted) -> compacted == null && isFirst(ticket, then));
    }

    private static Joined written(Ticket ticket, ResponseHeader header, TxnResponse write) {
        return new Joined(
                ticket,
                header,
                write.getHeader().getRevision(),
                isFirst(ticket, write.getResponses(1).getResponseRange()));
    }

    private static boolean isFirst(Ticket ticket, RangeResponse oldest) {
        return oldest.getKvsCount() == 0 || oldest.getKvs(0).getCreateRevision() == ticket.revision();
    }

    /**
     * Completes when all older keys are gone, with the header of a read that saw the ticket's key still there. A wait that
     * fails or is cancelled removes the key.
     *
     * @param lost the error if the key disappeared meanwhile, usually because its lease expired
     */
    CompletableFuture<ResponseHeader> awaitTurn(Joined joined, String lost) {
        if (joined.first()) {
            return CompletableFuture.completedFuture(joined.header());
        }
        Ticket ticket = joined.ticket();
        CompletableFuture<Boolean> atFront = new CompletableFuture<>();
        awaitPredecessor(ticket, atFront);
        return atFront.thenCompose(unused -> session.range(ticket.read()))
                .thenCompose(own -> confirm(joined, own, lost))
                .exceptionallyCompose(failure -> session.cleanUp(ticket.removalIfWrittenAt(joined.written()))
                        .handle((response, ignored) -> failure)
                        .thenCompose(CompletableFuture::failedFuture));
    }

    private CompletableFuture<ResponseHeader> confirm(Joined joined, RangeResponse own, String lost) {
        if (session.isCancelled()) {
            return CompletableFuture.failedFuture(new MemberException(Session.CANCELED));
        } else if (own.getKvsCount() != 1
                || own.getKvs(0).getCreateRevision() != joined.ticket().revision()) {
            return CompletableFuture.failedFuture(new MemberException(lost));
        } else if (own.getKvs(0).getModRevision() == joined.written()) {
            return CompletableFuture.completedFuture(own.getHeader());
        }
        return session.txn(joined.ticket().update(own.getKvs(0).getValue()))
                .thenCompose(write -> write.getSucceeded()
                        ? CompletableFuture.completedFuture(write.getHeader())
                        : CompletableFuture.failedFuture(new MemberException(lost)));
    }

    /** Loops through callbacks, not nested futures, whose chain would grow with each predecessor. */
    private void awaitPredecessor(Ticket ticket, CompletableFuture<Boolean> atFront) {
        RangeRequest predecessor = oneByCreation(RangeRequest.SortOrder.DESCEND)
                .setMaxCreateRevision(ticket.revision() - 1)
                .setKeysOnly(true)
                .build();
        var unused = session.range(predecessor)
                .thenCompose(found -> {
                    if (found.getKvsCount() == 0) {
                        return CompletableFuture.completedFuture(true);
                    }
                    long next = found.getHeader().getRevision() + 1;
                    return session.nextEvents(
                                    new WatchSpec(0, found.getKvs(0).getKey(), null, next, true, false, false),
                                    ticket.key())
                            .thenApply(deletion -> false);
                })
                .thenAccept(first -> {
                    if (first) {
                        atFront.complete(true);
                    } else {
                        awaitPredecessor(ticket, atFront);
                    }
                })
                .whenComplete((done, failure) -> {
                    if (failure != null) {
                        atFront.completeExceptionally(failure);
                    }
                });
    }

    private RangeRequest.Builder oneByCreation(RangeRequest.SortOrder order) {
        return RangeRequest.newBuilder()
                .setKey(prefix)
                .setRangeEnd(end)
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(order)
                .setLimit(1);
    }
}
