package dev.quoin.server.service;

import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.Clock;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.mvcc.Lessor;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerTransport;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.v2store.V2Store;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.server.apply.Alarms;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.apply.Quota;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.raft.RaftLoop;
import dev.quoin.server.snapshot.CurrentState;

/**
 * The settings, the replicated state and the Raft loop of the member that a service is built for.
 *
 * <p>A snapshot from the leader replaces the stores, so a service must ask for its store at each use and never keep it.
 */
public record MemberContext(
        MemberOptions options,
        CompatibilityLevel level,
        MemberDependencies dependencies,
        Headers headers,
        CurrentState current,
        Membership membership,
        Alarms alarms,
        AppliedIndex applied,
        Quota quota,
        RaftLoop loop,
        PeerTransport transport,
        PeerRequests peers) {

    public long id() {
        return headers.memberId();
    }

    public long clusterId() {
        return headers.clusterId();
    }

    public Clock clock() {
        return dependencies.clock();
    }

    public Meters meters() {
        return dependencies.meters();
    }

    public StateStore store() {
        return current.get().store();
    }

    public MvccStore keyValues() {
        return current.get().keyValues();
    }

    public Lessor lessor() {
        return keyValues().lessor();
    }

    public V2Store tree() {
        return current.get().tree();
    }

    /** Returns a response header with the current revision. */
    public ResponseHeader header() {
        return headers.at(keyValues().revision());
    }

    /** Returns whether the member refuses requests as etcd's learners do. One with {@code --members} may go without a vote for long, and serves. */
    public boolean isRestrictedLearner() {
        return membership().learner(id()) && !options().isListed();
    }
}
