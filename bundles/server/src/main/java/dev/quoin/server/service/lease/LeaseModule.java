package dev.quoin.server.service.lease;

import dev.quoin.api.server.Caller;
import dev.quoin.server.proposal.CaughtUp;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;
import java.util.function.BooleanSupplier;

/** Builds the Lease service, runs lease expiry, and makes the lessor the primary one while this member leads. */
public final class LeaseModule {

    private final MemberContext member;
    private final RequestPipeline pipeline;
    private final LessorTerm primacy = new LessorTerm();
    private final LeaseCheckpoints checkpoints;
    private final Renewals renewals;
    private final RenewalQueue renewalQueue;
    private final Leases service;
    private final LeaseHandler peerHandler;

    public LeaseModule(MemberContext member, RequestPipeline pipeline) {
        this.member = member;
        this.pipeline = pipeline;

        checkpoints = new LeaseCheckpoints(
                member::lessor, pipeline.proposals(), member.options().cluster().leaseCheckpoint());
        renewals = new Renewals(member::lessor, primacy, pipeline.reads(), checkpoints, member.clock());
        renewalQueue = new RenewalQueue(
                member.loop(),
                member.membership(),
                renewals,
                member.peers(),
                pipeline.timer(),
                member.clock(),
                member.options().requestTimeoutMillis());
        CaughtUp caughtUp = new CaughtUp(member.loop(), member.applied(), pipeline.timer());
        LeaseCalls calls = new LeaseCalls(member::lessor, pipeline.leader(), renewalQueue);
        service = new Leases(
                member::keyValues,
                pipeline.proposals(),
                caughtUp,
                calls,
                pipeline.guard(),
                member.headers(),
                pipeline.quotaCheck(),
                pipeline.ids(),
                pipeline.workers());
        peerHandler = new LeaseHandler(member::lessor, caughtUp, renewals, pipeline.workers());
    }

    /**
     * Schedules the retries of renewals and the revocation of expired leases.
     *
     * @param keepsAll whether no lease may expire yet
     */
    public void start(BooleanSupplier keepsAll) {
        pipeline.scheduleEssential("lease renewals", RequestPipeline.POLL_MILLIS, renewalQueue::poll);
        LeaseExpiry expiry = new LeaseExpiry(
                renewals.overdue(),
                member.dependencies().backlog(),
                member.clock(),
                primacy,
                pipeline.proposals(),
                pipeline.reads(),
                checkpoints,
                () -> pipeline.guard().revocationEntry(Caller.LOCAL),
                member.meters());
        pipeline.scheduleEssential("lease expiry", LeaseExpiry.INTERVAL_MILLIS, () -> {
            // Nobody can renew a lease at a member that is apart, and its data has to stay as it is.
            if (!pipeline.guard().isSuspended() && !keepsAll.getAsBoolean()) {
                expiry.run();
            }
        });
    }

    /**
     * Makes this member's lessor the primary one, at most once in a term. A second promotion would extend the leases
     * that have expired since the first.
     *
     * @return whether this call has promoted the lessor
     */
    public boolean promote(long term) {
        if (primacy.still(term)) {
            return false;
        }
        member.lessor().promote(member.options().raft().electionMillis());
        primacy.gained(term);
        return true;
    }

    /** Stops the lessor from renewing and expiring leases, because this member does not lead. */
    public void demote() {
        primacy.lost();
        member.lessor().demote();
    }

    /** Sends the unanswered renewals to the new leader. */
    public void leaderChanged() {
        renewalQueue.leaderChanged();
    }

    /** Fails the unanswered renewals. */
    public void stop() {
        renewalQueue.stopped();
    }

    public Leases service() {
        return service;
    }

    public LeaseHandler peerHandler() {
        return peerHandler;
    }
}
