package dev.quoin.server.service.lease;

import dev.quoin.api.env.Clock;
import dev.quoin.api.metrics.Counter;
import dev.quoin.api.metrics.Meters;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.server.config.BoundBacklog;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.proposal.ReadIndexes;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Revokes expired leases through the log, a bounded number at a time, once it is confirmed that this member leads.
 * {@link OverdueLeases} says which leases have expired.
 *
 * <p>A revocation is never forwarded to another leader, or proposed again (etcd#15247), because that leader may have
 * renewed the lease.
 */
public final class LeaseExpiry implements Runnable {

    /** As in etcd. */
    public static final long INTERVAL_MILLIS = 500;

    private static final Logger LOG = LoggerFactory.getLogger(LeaseExpiry.class);
    private static final int REVOKED_AT_ONCE_MAX = 500;

    private final OverdueLeases overdue;
    private final BoundBacklog backlog;
    private final Clock clock;
    private final AtomicBoolean reading = new AtomicBoolean();
    private final LessorTerm primacy;
    private final Proposals proposals;
    private final ReadIndexes reads;
    private final LeaseCheckpoints checkpoints;
    private final Counter expired;
    private final Supplier<InternalRaftRequest.Builder> rootEntry;

    /** @param rootEntry starts an entry that may delete any key while authentication is enabled */
    LeaseExpiry(
            OverdueLeases overdue,
            BoundBacklog backlog,
            Clock clock,
            LessorTerm primacy,
            Proposals proposals,
            ReadIndexes reads,
            LeaseCheckpoints checkpoints,
            Supplier<InternalRaftRequest.Builder> rootEntry,
            Meters meters) {
        this.rootEntry = rootEntry;
        this.overdue = overdue;
        this.backlog = backlog;
        this.clock = clock;
        this.primacy = primacy;
        this.proposals = proposals;
        this.reads = reads;
        this.checkpoints = checkpoints;
        this.expired =
                meters.counter("etcd_debugging_server_lease_expired_total", "The total number of expired leases.");
    }

    @Override
    public void run() {
        long term = primacy.term();
        if (term == LessorTerm.NONE) {
            return;
        }
        checkpoints.proposeDue(term);
        if (!overdue.find(REVOKED_AT_ONCE_MAX)) {
            return;
        }
        if (!reading.compareAndSet(false, true)) {
            revokeAll(term, overdue.chooseWithoutReading(REVOKED_AT_ONCE_MAX));
            return;
        }
        long begunNanos = clock.nanos();
        backlog.whenRead().thenRun(() -> {
            reading.set(false);
            if (primacy.still(term)) {
                revokeAll(term, overdue.chooseAfterReading(begunNanos, REVOKED_AT_ONCE_MAX));
            }
        });
    }

    private void revokeAll(long term, List<Long> over) {
        if (over.isEmpty()) {
            return;
        }
        // A leader that was cut off, or whose disk stalled, may not know yet that there is another (etcd#15247). Its
        // revocations must not be forwarded to the new leader either, which may have renewed the lease since.
        reads.whenLinearizable(failure -> {
            if (failure == null && primacy.still(term)) {
                over.forEach(id -> revoke(term, id));
            } else {
                LOG.warn("leases are not revoked because this member may not lead any more");
            }
        });
    }

    private void revoke(long term, long id) {
        LeaseRevokeRequest revoke = LeaseRevokeRequest.newBuilder().setID(id).build();
        proposals.proposeAsLeader(term, rootEntry.get().setLeaseRevoke(revoke), outcome -> {
            if (outcome.failure() == null) {
                expired.increment();
            }
        });
    }
}
