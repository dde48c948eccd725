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

/** The keys of one lock or election. Each waiter watches only its predecessor, so a release wakes one of them. */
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
     * @param value the key's value, which is the old one if the lease was already queued
     * @param first whether no key is ahead of it
     */
    record Joined(Ticket ticket, ResponseHeader header, ByteString value, boolean first) {}

    /** Reads the oldest key. */
    RangeRequest first() {
        return oneByCreation(RangeRequest.SortOrder.ASCEND).build();
    }

    /** Watches for keys that are written after a revision. */
    WatchSpec putsAfter(long revision) {
        return new WatchSpec(0, prefix, end, revision + 1, false, true, false);
    }

    /** Adds the lease's key, unless it is there; lease 0 stands for a new lease. */
    CompletableFuture<Joined> join(long givenLease, ByteString value) {
        return session.lease(givenLease).thenCompose(lease -> {
            Ticket absent = new Ticket(prefix.concat(ByteString.copyFromUtf8(Long.toString(lease, 16))), 0, lease);
            RequestOp owner = RequestOp.newBuilder().setRequestRange(first()).build();
            TxnRequest request = absent.update(value).toBuilder()
                    .addSuccess(owner)
                    .addFailure(RequestOp.newBuilder().setRequestRange(absent.read()))
                    .addFailure(owner)
                    .build();
            return session.txn(request).thenApply(response -> joined(absent, value, response));
        });
    }

    private static Joined joined(Ticket absent, ByteString value, TxnResponse response) {
        KeyValue own = response.getSucceeded()
                ? KeyValue.newBuilder()
                        .setCreateRevision(response.getHeader().getRevision())
                        .setValue(value)
                        .build()
                : response.getResponses(0).getResponseRange().getKvs(0);
        RangeResponse owner = response.getResponses(1).getResponseRange();
        boolean first = owner.getKvsCount() == 0 || owner.getKvs(0).getCreateRevision() == own.getCreateRevision();
        Ticket ticket = new Ticket(absent.key(), own.getCreateRevision(), absent.lease());
        return new Joined(ticket, response.getHeader(), own.getValue(), first);
    }

    /**
     * Completes when all older keys are gone, with the header of a read that saw the ticket's key still there. A wait that
     * fails or is cancelled removes the key.
     *
     * @param lost the error if the key disappeared meanwhile, usually because its lease expired
     */
    CompletableFuture<ResponseHeader> awaitTurn(Ticket ticket, String lost) {
        CompletableFuture<Boolean> atFront = new CompletableFuture<>();
        awaitPredecessor(ticket, atFront);
        return atFront.thenCompose(unused -> session.range(ticket.read()))
                .thenCompose(own -> own.getKvsCount() == 1 && own.getKvs(0).getCreateRevision() == ticket.revision()
                        ? CompletableFuture.completedFuture(own.getHeader())
                        : CompletableFuture.<ResponseHeader>failedFuture(new MemberException(lost)))
                .exceptionallyCompose(failure -> leave(ticket, failure));
    }

    /** Removes the ticket's key if possible, then fails. */
    <T> CompletableFuture<T> leave(Ticket ticket, Throwable failure) {
        return session.txn(ticket.removal())
                .handle((response, ignored) -> failure)
                .thenCompose(CompletableFuture::failedFuture);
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
                                    new WatchSpec(0, found.getKvs(0).getKey(), null, next, true, false, false))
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
