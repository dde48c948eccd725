package dev.quoin.server;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.env.Clock;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerTransport;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.rpc.etcdserverpb.ResponseHeader;
import dev.quoin.server.access.AuthorizationFilter;
import dev.quoin.server.access.FilterSettings;
import dev.quoin.server.access.policy.Authorizer;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.apply.ApplyTimes;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.apply.Quota;
import dev.quoin.server.apply.SlowRequests;
import dev.quoin.server.apply.TxnApplier;
import dev.quoin.server.concurrent.MemberExecutors.Timer;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.dispatch.MemberRequests;
import dev.quoin.server.dispatch.PeerHandlers;
import dev.quoin.server.http.QuoinHandlers;
import dev.quoin.server.membership.AllowedEntries;
import dev.quoin.server.membership.Conditions;
import dev.quoin.server.membership.Connections;
import dev.quoin.server.membership.MemberInquiry;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.ProtocolVersions;
import dev.quoin.server.membership.Reconfiguration;
import dev.quoin.server.membership.Releases;
import dev.quoin.server.peers.AppendTraffic;
import dev.quoin.server.proposal.CaughtUp;
import dev.quoin.server.proposal.Guard;
import dev.quoin.server.proposal.LeaderCalls;
import dev.quoin.server.proposal.NoSpaceAlarm;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.proposal.QuotaCheck;
import dev.quoin.server.proposal.ReadIndexes;
import dev.quoin.server.proposal.RequestIds;
import dev.quoin.server.proposal.RequestSizes;
import dev.quoin.server.proposal.Timeouts;
import dev.quoin.server.proposal.Workers;
import dev.quoin.server.raft.RaftLoop;
import dev.quoin.server.service.auth.AuthCalls;
import dev.quoin.server.service.cluster.ClusterService;
import dev.quoin.server.service.cluster.Downgrades;
import dev.quoin.server.service.cluster.PeerAuthorization;
import dev.quoin.server.service.cluster.Promotions;
import dev.quoin.server.service.cluster.Transfers;
import dev.quoin.server.service.kv.KeyValues;
import dev.quoin.server.service.kv.Watches;
import dev.quoin.server.service.lease.LeaseCalls;
import dev.quoin.server.service.lease.LeaseCheckpoints;
import dev.quoin.server.service.lease.Leases;
import dev.quoin.server.service.lease.LessorTerm;
import dev.quoin.server.service.lease.RenewalBatches;
import dev.quoin.server.service.lease.RenewalQueue;
import dev.quoin.server.service.lease.Renewals;
import dev.quoin.server.service.maintenance.LogReads;
import dev.quoin.server.service.maintenance.MaintenanceService;
import dev.quoin.server.service.v2.V2Service;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Wires the services that answer requests, with the proposals, read indexes and checks that they share. */
final class RequestPath {

    final Timer ticker;
    final Conditions conditions;
    final Connections connections;
    final AllowedEntries entries;
    final Timeouts timeouts;
    final Proposals proposals;
    final ReadIndexes reads;
    final LessorTerm primacy = new LessorTerm();
    final LeaseCheckpoints leaseCheckpoints;
    final RenewalQueue renewalQueue;
    final ApplyTimes applyTimes = new ApplyTimes();
    final NoSpaceAlarm noSpace;
    final Transfers transfers;
    final V2Service v2;
    final AppendTraffic traffic;
    final ProtocolVersions protocols;
    private final Releases releases;
    final AuthCalls auth;
    final AuthorizationFilter filter;
    final MemberRequests offered;
    private final Watches streams;
    final PeerHandlers pages;

    final Guard guard;
    final Workers workers;
    private final LeaderCalls leader;
    private final QuoinHandlers quoinHandlers;
    private final Membership membership;
    private final RaftLoop loop;
    private final AppliedIndex applied;

    /** How this member reaches the others. */
    record PeerAccess(PeerTransport transport, PeerRequests requests, AppendTraffic traffic) {}

    RequestPath(
            MemberOptions options,
            CompatibilityLevel level,
            MemberDependencies dependencies,
            ReplicatedState state,
            RaftLoop loop,
            Headers headers,
            TxnApplier txns,
            Quota quota,
            SlowRequests slow,
            PeerAccess peers) {
        this.membership = state.membership();
        this.loop = loop;
        this.applied = state.applied();
        Supplier<MvccStore> store = state::keyValues;
        Clock clock = dependencies.clock();
        Meters meters = dependencies.meters();
        RequestIds ids = new RequestIds(headers.memberId(), clock.wallMillis());
        long timeoutMillis = options.requestTimeoutMillis();
        long electionMillis = options.raft().electionMillis();
        Authorizer authorizer = state.authorizer();
        guard = new Guard(
                () -> membership.learner(headers.memberId()), level, authorizer::identity, authorizer::revoker);
        workers = new Workers(dependencies.executors());
        ticker = dependencies.executors().timer("quoin-timer");
        connections = new Connections(headers.memberId(), peers.transport(), clock);
        entries = new AllowedEntries(membership, level);
        timeouts = new Timeouts(loop, membership, connections, electionMillis, level);
        RequestSizes sizes = new RequestSizes(
                options.limits().maxRequestBytes(), () -> state.store().valueBytesMax());
        proposals = new Proposals(loop, state.applied(), ids, clock, timeoutMillis, sizes, entries, timeouts, meters);
        reads = new ReadIndexes(loop, state.applied(), ids, clock, timeoutMillis, meters);
        filter = new AuthorizationFilter(
                authorizer,
                reads,
                state.applied()::get,
                dependencies.filters(),
                new FilterSettings(store),
                dependencies.executors(),
                meters);
        MemberInquiry inquiry =
                new MemberInquiry(peers.requests(), headers.clusterId(), Duration.ofMillis(timeoutMillis));
        releases = new Releases(meters);
        protocols = new ProtocolVersions(
                headers.memberId(), membership, inquiry, peers.transport()::activeSince, clock::nanos, releases);
        auth = authCalls(dependencies, level, state, headers);
        conditions = new Conditions(
                headers.memberId(),
                membership,
                new MemberInquiry(peers.requests(), headers.clusterId(), options.inquiryTimeout()));
        noSpace = new NoSpaceAlarm(headers.memberId(), state.alarms(), proposals, conditions);
        leader = new LeaderCalls(loop, membership, peers.requests(), ticker, clock, timeoutMillis, electionMillis);
        transfers = new Transfers(
                loop, membership, connections, ticker, clock, options.raft().heartbeatMillis(), timeoutMillis);
        QuotaCheck room = new QuotaCheck(quota, noSpace);
        room.guard(proposals);
        KeyValues keyValues = new KeyValues(store, proposals, reads, guard, headers, txns, room, workers, slow);
        CaughtUp caughtUp = new CaughtUp(loop, state.applied(), ticker);
        leaseCheckpoints = new LeaseCheckpoints(
                () -> store.get().lessor(), proposals, options.cluster().leaseCheckpoint());
        Renewals renewals = new Renewals(() -> store.get().lessor(), primacy, reads, leaseCheckpoints, clock);
        renewalQueue = new RenewalQueue(
                loop, membership, protocols::runsEtcd, renewals, peers.requests(), ticker, clock, timeoutMillis);
        LeaseCalls calls = new LeaseCalls(() -> store.get().lessor(), leader, renewalQueue);
        Leases leases = new Leases(store, proposals, caughtUp, calls, guard, headers, room, ids, workers);
        streams = new Watches(state.current()::watch, guard);
        Reconfiguration rules = new Reconfiguration(options.cluster().strictReconfigCheck(), membership, connections);
        Promotions promotions = new Promotions(loop, membership, rules, proposals, leader, meters);
        ClusterService members = new ClusterService(
                membership, rules, promotions, proposals, reads, guard, headers, () -> clock.wallMillis() / 1_000);
        pages = new PeerHandlers(
                membership, promotions, store, caughtUp, renewals, reads, workers, level, headers.clusterId());
        quoinHandlers = new QuoinHandlers(state.hashes(), state::store, conditions, headers.clusterId());
        traffic = peers.traffic();
        v2 = new V2Service(state::tree, membership, proposals, reads, workers, loop, headers.clusterId(), traffic);
        MaintenanceService maintenance = maintenance(dependencies, level, state, headers, quota);
        offered = new MemberRequests(
                filter,
                keyValues,
                leases,
                streams,
                new ConcurrentHashMap<>(),
                members,
                maintenance,
                auth,
                v2,
                level,
                ticker::now);
    }

    private AuthCalls authCalls(
            MemberDependencies dependencies, CompatibilityLevel level, ReplicatedState state, Headers headers) {
        Supplier<ResponseHeader> header = () -> headers.at(state.keyValues().revision());
        return new AuthCalls(
                state.authorizer(),
                filter,
                guard,
                proposals,
                entries,
                protocols,
                reads,
                header,
                level,
                dependencies.executors());
    }

    private MaintenanceService maintenance(
            MemberDependencies dependencies,
            CompatibilityLevel level,
            ReplicatedState state,
            Headers headers,
            Quota quota) {
        MaintenanceService.State maintained = new MaintenanceService.State(
                state::store,
                state::keyValues,
                state.alarms(),
                state.applied(),
                loop,
                state.membership(),
                dependencies.images(),
                level,
                quota,
                new Downgrades(
                        state.membership().versions(),
                        proposals,
                        reads,
                        guard,
                        () -> headers.at(state.keyValues().revision())),
                new LogReads(
                        new LogReads.State(
                                state.applied(),
                                state.hashes(),
                                applyTimes,
                                state.authorizer().store()),
                        loop,
                        reads,
                        workers,
                        () -> headers.at(state.keyValues().revision()),
                        dependencies.clock()));
        return new MaintenanceService(
                maintained, proposals, guard, headers, transfers, workers, dependencies.clock(), dependencies.meters());
    }

    /** Answers another member's HTTP request. Runs on an event loop. */
    void answerPeer(HttpRequest request, HttpResponder responder) {
        if (request.path().startsWith(QuoinHandlers.PATH) && !request.path().equals(RenewalBatches.PATH)) {
            quoinHandlers.handle(request, responder);
        } else {
            PeerAuthorization.check(auth, request, responder, () -> pages.handle(request, responder));
        }
    }

    /** Repeats the requests that a former leader will not answer, or that a new one could not answer yet. */
    void leaderChanged() {
        reads.leaderChanged();
        renewalQueue.leaderChanged();
        leader.leaderChanged();
    }

    /** Refuses requests for data from now on, and transfers leadership if this member has it. */
    void fence() {
        guard.fence();
        v2.refuse(EtcdError.CORRUPT);
        streams.stopped();
        transfers.away(() -> {});
    }

    /** Refuses new requests. */
    void refuse() {
        guard.stop();
    }

    /** Ends the watch streams, fails waiting reads and calls to the leader, and refuses new proposals. */
    void stop() {
        proposals.close();
        v2.refuse(EtcdError.STOPPED);
        streams.stopped();
        reads.stopped();
        leader.stopped();
        renewalQueue.stopped();
        transfers.stopped();
    }

    /** Fails the pending proposals, whose outcome is unknown, and closes the pools. Call it after the executors have stopped. */
    void close() {
        proposals.stopped();
        applied.close();
        auth.close();
        filter.close();
        releases.retain(id -> false);
        workers.close();
    }
}
