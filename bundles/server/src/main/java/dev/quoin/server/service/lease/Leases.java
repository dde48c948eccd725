package dev.quoin.server.service.lease;

import dev.quoin.api.mvcc.Lease;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.Reply;
import dev.quoin.rpc.etcdserverpb.LeaseGrantRequest;
import dev.quoin.rpc.etcdserverpb.LeaseGrantResponse;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseKeepAliveResponse;
import dev.quoin.rpc.etcdserverpb.LeaseLeasesResponse;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeRequest;
import dev.quoin.rpc.etcdserverpb.LeaseRevokeResponse;
import dev.quoin.rpc.etcdserverpb.LeaseStatus;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveRequest;
import dev.quoin.rpc.etcdserverpb.LeaseTimeToLiveResponse;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.proposal.CaughtUp;
import dev.quoin.server.proposal.Guard;
import dev.quoin.server.proposal.Guard.Action;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.proposal.QuotaCheck;
import dev.quoin.server.proposal.RequestIds;
import dev.quoin.server.proposal.Workers;
import java.util.function.Supplier;

/** The Lease requests. */
public final class Leases {

    private final Supplier<MvccStore> store;
    private final Proposals proposals;
    private final CaughtUp caughtUp;
    private final LeaseCalls calls;
    private final Guard guard;
    private final Headers headers;
    private final QuotaCheck quota;
    private final RequestIds ids;
    private final Workers workers;

    public Leases(
            Supplier<MvccStore> store,
            Proposals proposals,
            CaughtUp caughtUp,
            LeaseCalls calls,
            Guard guard,
            Headers headers,
            QuotaCheck quota,
            RequestIds ids,
            Workers workers) {
        this.store = store;
        this.proposals = proposals;
        this.caughtUp = caughtUp;
        this.calls = calls;
        this.guard = guard;
        this.headers = headers;
        this.quota = quota;
        this.ids = ids;
        this.workers = workers;
    }

    public void grant(Caller caller, LeaseGrantRequest request, Reply<LeaseGrantResponse> reply) {
        if (guard.refused(Action.ADMINISTER, reply) || quota.leaseRefused(reply)) {
            return;
        }
        LeaseGrantRequest withId = request.getID() != 0
                ? request
                : request.toBuilder().setID(ids.next() & Long.MAX_VALUE).build();
        proposals.propose(guard.entry(caller).setLeaseGrant(withId), LeaseGrantResponse.class, reply);
    }

    public void revoke(Caller caller, LeaseRevokeRequest request, Reply<LeaseRevokeResponse> reply) {
        if (!guard.refused(Action.ADMINISTER, reply)) {
            proposals.propose(guard.revocationEntry(caller).setLeaseRevoke(request), LeaseRevokeResponse.class, reply);
        }
    }

    public void keepAlive(LeaseKeepAliveRequest request, Reply<LeaseKeepAliveResponse> reply) {
        if (guard.refused(Action.ADMINISTER, reply)) {
            return;
        }
        // The header is taken before the renewal, so that the lease is known to be alive at its revision.
        LeaseKeepAliveResponse.Builder response = LeaseKeepAliveResponse.newBuilder()
                .setHeader(headers.at(store.get().revision()))
                .setID(request.getID());
        Runnable renew = () -> calls.renew(
                request.getID(), ttl -> reply.done(response.setTTL(ttl).build()), reply::failed);
        // Only an unknown lease waits for the apply thread, which may have yet to apply its grant. A known one could
        // expire meanwhile.
        if (store.get().lessor().lookup(request.getID()) != null) {
            renew.run();
        } else {
            caughtUp.thenAsLeader(renew, reply);
        }
    }

    public void timeToLive(LeaseTimeToLiveRequest request, Reply<LeaseTimeToLiveResponse> reply) {
        if (guard.refused(Action.ADMINISTER, reply)) {
            return;
        }
        Runnable answer = () -> calls.timeToLive(
                request,
                found -> reply.done(
                        found.setHeader(headers.at(store.get().revision())).build()),
                reply::failed);
        // Listing the keys may sort a hundred thousand of them, which must not happen on the apply thread.
        caughtUp.thenAsLeader(request.getKeys() ? () -> workers.read(reply, answer) : answer, reply);
    }

    public void leases(Reply<LeaseLeasesResponse> reply) {
        if (guard.refused(Action.ADMINISTER, reply)) {
            return;
        }
        LeaseLeasesResponse.Builder response = LeaseLeasesResponse.newBuilder()
                .setHeader(headers.at(store.get().revision()));
        for (Lease lease : store.get().lessor().leases()) {
            response.addLeases(LeaseStatus.newBuilder().setID(lease.id()));
        }
        reply.done(response.build());
    }
}
