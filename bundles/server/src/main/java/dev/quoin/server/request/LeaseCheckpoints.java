package dev.quoin.server.request;

import dev.quoin.api.mvcc.Lease;
import dev.quoin.api.mvcc.Lessor;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.LeaseCheckpoint;
import dev.quoin.rpc.etcdserverpb.LeaseCheckpointRequest;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Proposes lease checkpoints, and the entries that clear them after a renewal. Any thread.
 *
 * <p>Each is decided and proposed under one lock, and only in the primary's term. So a checkpoint that was taken before a
 * renewal precedes that renewal's clearing entry in the log.
 */
public final class LeaseCheckpoints {

    private static final int AT_ONCE_MAX = 1_000;

    private final Supplier<Lessor> lessor;
    private final Proposals proposals;

    public LeaseCheckpoints(Supplier<Lessor> lessor, Proposals proposals) {
        this.lessor = lessor;
        this.proposals = proposals;
    }

    /** Proposes the remaining time of the leases that are due, as the primary of a term. */
    public synchronized void proposeDue(long term) {
        List<Lease> due = lessor.get().checkpointsDue(AT_ONCE_MAX);
        if (due.isEmpty()) {
            return;
        }
        LeaseCheckpointRequest.Builder request = LeaseCheckpointRequest.newBuilder();
        for (Lease lease : due) {
            request.addCheckpoints(
                    LeaseCheckpoint.newBuilder().setID(lease.id()).setRemainingTTL(lease.remainingSeconds()));
        }
        proposals.proposeAsLeader(term, InternalRaftRequest.newBuilder().setLeaseCheckpoint(request), outcome -> {});
    }

    /** Calls {@code cleared} with null once no checkpoint shortens a renewed lease, or with the reason why one still may. */
    void clear(long term, long id, Consumer<@Nullable MemberException> cleared) {
        if (!proposedClearing(term, id, cleared)) {
            cleared.accept(null);
        }
    }

    private synchronized boolean proposedClearing(long term, long id, Consumer<@Nullable MemberException> cleared) {
        if (!lessor.get().checkpointed(id)) {
            return false;
        }
        LeaseCheckpointRequest.Builder request = LeaseCheckpointRequest.newBuilder()
                .addCheckpoints(LeaseCheckpoint.newBuilder().setID(id));
        proposals.proposeAsLeader(term, InternalRaftRequest.newBuilder().setLeaseCheckpoint(request), outcome -> {
            MemberException failure = outcome.failure();
            // Clients renew again after UNAVAILABLE, which "not leader" is not.
            boolean deposed = failure != null && failure.text().equals(EtcdError.NOT_LEADER.text());
            cleared.accept(deposed ? new MemberException(EtcdError.LEADER_CHANGED) : failure);
        });
        return true;
    }
}
