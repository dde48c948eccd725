package dev.quoin.server.service.lease;

import dev.quoin.api.mvcc.Lease;
import dev.quoin.api.mvcc.Lessor;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.LeaseCheckpoint;
import dev.quoin.rpc.etcdserverpb.LeaseCheckpointRequest;
import dev.quoin.server.proposal.Proposals;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Proposes lease checkpoints, and the entries that clear them after a renewal. Any thread.
 *
 * <p>Each is decided and proposed under one lock, and only in the term of {@link LessorTerm}. So a checkpoint that was taken
 * before a renewal precedes that renewal's clearing entry in the log.
 *
 * <p>A member that does not store checkpoints forgets them at a restart, while other members keep them. So the first renewal of
 * a long lease in a term is cleared even if this member knows of no checkpoint.
 */
public final class LeaseCheckpoints {

    private static final int AT_ONCE_MAX = 1_000;

    /** A lease up to this time to live gets no checkpoint, as in etcd. */
    private static final long SHORT_TTL_SECONDS = 300;

    /** Most leases remembered as cleared; one that is forgotten costs an entry at its next renewal. */
    private static final int CLEARED_MAX = 10_000;

    private final Supplier<Lessor> lessor;
    private final Proposals proposals;
    private final boolean enabled;
    private final Set<Long> cleared = new HashSet<>();
    private long clearedTerm = LessorTerm.NONE;

    /** @param enabled whether this member takes checkpoints; one that does not still clears those that it knows of */
    public LeaseCheckpoints(Supplier<Lessor> lessor, Proposals proposals, boolean enabled) {
        this.lessor = lessor;
        this.proposals = proposals;
        this.enabled = enabled;
    }

    /** Proposes a checkpoint of the leases that are due for one, as the leader of {@code term}. */
    public synchronized void proposeDue(long term) {
        List<Lease> due = enabled ? lessor.get().checkpointsDue(AT_ONCE_MAX) : List.of();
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

    /** Calls {@code done} with null once no checkpoint shortens a renewed lease, or with the reason why one still may. */
    void clear(long term, long id, long ttlSeconds, Consumer<@Nullable MemberException> done) {
        if (!proposedClearing(term, id, ttlSeconds, done)) {
            done.accept(null);
        }
    }

    private synchronized boolean proposedClearing(
            long term, long id, long ttlSeconds, Consumer<@Nullable MemberException> done) {
        boolean unknown = enabled && ttlSeconds > SHORT_TTL_SECONDS && !(term == clearedTerm && cleared.contains(id));
        if (!unknown && !lessor.get().checkpointed(id)) {
            return false;
        }
        LeaseCheckpointRequest.Builder request = LeaseCheckpointRequest.newBuilder()
                .addCheckpoints(LeaseCheckpoint.newBuilder().setID(id));
        proposals.proposeAsLeader(term, InternalRaftRequest.newBuilder().setLeaseCheckpoint(request), outcome -> {
            if (outcome.failure() == null) {
                remember(term, id);
            }
            done.accept(forRenewal(outcome.failure()));
        });
        return true;
    }

    private synchronized void remember(long term, long id) {
        if (term != clearedTerm || cleared.size() == CLEARED_MAX) {
            cleared.clear();
            clearedTerm = term;
        }
        cleared.add(id);
    }

    private static @Nullable MemberException forRenewal(@Nullable MemberException failure) {
        // A cluster of version 3.3 has no checkpoints.
        if (failure == null || failure.text().equals(EtcdError.NOT_CAPABLE.text())) {
            return null;
        }
        // Clients renew again after UNAVAILABLE, which "not leader" is not.
        boolean deposed = failure.text().equals(EtcdError.NOT_LEADER.text());
        return deposed ? new MemberException(EtcdError.LEADER_CHANGED) : failure;
    }
}
