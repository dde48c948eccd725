package dev.quoin.server;

import dev.quoin.api.endpoint.HttpRequest;
import dev.quoin.api.endpoint.HttpResponder;
import dev.quoin.api.server.EtcdError;
import dev.quoin.server.access.policy.Authorizer;
import dev.quoin.server.admission.AutomaticMembership;
import dev.quoin.server.apply.SlowRequests;
import dev.quoin.server.apply.TxnApplier;
import dev.quoin.server.bootstrap.Booted;
import dev.quoin.server.dispatch.MemberRequests;
import dev.quoin.server.dispatch.PeerHandlers;
import dev.quoin.server.http.QuoinHandlers;
import dev.quoin.server.membership.MemberInquiry;
import dev.quoin.server.membership.Version;
import dev.quoin.server.peers.AppendTraffic;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;
import dev.quoin.server.service.auth.AuthModule;
import dev.quoin.server.service.cluster.ClusterModule;
import dev.quoin.server.service.cluster.PeerAuthorization;
import dev.quoin.server.service.kv.KvModule;
import dev.quoin.server.service.lease.LeaseModule;
import dev.quoin.server.service.maintenance.MaintenanceModule;
import dev.quoin.server.service.v2.V2Module;
import dev.quoin.server.status.LocalMember;
import dev.quoin.server.status.StatusMonitor;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Connects a member's services to each other and to their callers, and starts and stops them in order. */
final class Services {

    private final MemberContext member;
    private final RequestPipeline pipeline;
    private final ClusterModule cluster;
    private final AutomaticMembership automatic;
    private final AuthModule auth;
    private final KvModule kv;
    private final LeaseModule leases;
    private final V2Module v2;
    private final MaintenanceModule maintenance;
    private final MemberRequests requests;
    private final PeerHandlers peerHandlers;
    private final QuoinHandlers quoinHandlers;

    Services(
            MemberContext member,
            ReplicatedState state,
            TxnApplier txns,
            SlowRequests slow,
            AppendTraffic traffic,
            Booted booted,
            AutomaticMembership.Listener listener)
            throws IOException {
        this.member = member;
        Authorizer authorizer = state.authorizer();
        Predicate<Version> allowed = version -> state.checks().allowsClusterVersion(version, state.tree());

        pipeline = new RequestPipeline(member, authorizer);
        cluster = new ClusterModule(member, pipeline, allowed);
        automatic = new AutomaticMembership(member, pipeline, cluster, authorizer.store(), booted, listener);
        auth = new AuthModule(member, pipeline, authorizer, cluster::decideVersionNow);
        kv = new KvModule(member, pipeline, txns, slow);
        leases = new LeaseModule(member, pipeline);
        v2 = new V2Module(member, pipeline, traffic);
        maintenance = new MaintenanceModule(member, pipeline, cluster, state.hashes(), authorizer.store());

        requests = new MemberRequests(
                auth.filter(),
                kv.keyValues(),
                leases.service(),
                kv.watches(),
                new ConcurrentHashMap<>(),
                cluster.service(),
                maintenance.service(),
                auth.service(),
                v2.service(),
                member.level(),
                pipeline.timer()::now);
        peerHandlers = new PeerHandlers(
                member.membership(),
                cluster.peerHandler(),
                leases.peerHandler(),
                maintenance.peerHandler(),
                pipeline.reads(),
                member.level(),
                member.clusterId());
        quoinHandlers = new QuoinHandlers(state.hashes(), state::store, pipeline.conditions(), member.clusterId());
    }

    /** Schedules the periodic tasks of all services; {@code ready} tells whether the member serves clients yet. */
    void start(BooleanSupplier ready) {
        pipeline.start();
        leases.start(cluster::awaitsRevision);
        v2.start();
        auth.start();
        automatic.start();
        cluster.start();

        maintenance.start(ready);
        kv.scheduleCompaction(member.options().compaction());
    }

    /** Answers another member's HTTP request. Runs on an event loop. */
    void answerPeer(HttpRequest request, HttpResponder responder) {
        if (automatic.answer(request, responder)) {
            return;
        }
        if (request.path().startsWith(QuoinHandlers.PATH) && !PeerHandlers.hasOwnPath(request.path())) {
            quoinHandlers.handle(request, responder);
        } else {
            PeerAuthorization.check(auth.service(), request, responder, () -> peerHandlers.handle(request, responder));
        }
    }

    /** Repeats the requests that a former leader will not answer, or that a new one could not answer yet. */
    void leaderChanged() {
        pipeline.reads().leaderChanged();
        leases.leaderChanged();
        pipeline.leader().leaderChanged();
    }

    /** Refuses requests for data from now on, and transfers leadership if this member has it. */
    void fence() {
        pipeline.guard().fence();
        v2.service().refuse(EtcdError.CORRUPT);
        kv.watches().stopped();
        cluster.transfers().away(() -> {});
    }

    /** Refuses new requests, stops the timer, ends the watch streams, and fails waiting reads and calls to the leader. */
    void stop() {
        pipeline.guard().stop();
        pipeline.timer().close();
        pipeline.proposals().close();
        v2.service().refuse(EtcdError.STOPPED);
        kv.watches().stopped();
        pipeline.reads().stopped();
        pipeline.leader().stopped();
        leases.stop();
        cluster.transfers().stopped();
    }

    /** Fails the pending proposals, whose outcome is unknown, and closes the pools. Call it after the executors have stopped. */
    void close() {
        pipeline.proposals().stopped();
        member.applied().close();
        auth.close();
        automatic.stop();
        cluster.close();
        pipeline.workers().close();
    }

    /** Returns what the comparison with other members needs of this one. */
    LocalMember localMember() {
        Duration timeout = StatusMonitor.peerTimeout(member.options().raft().electionMillis());
        return new LocalMember(
                member.id(),
                member.clusterId(),
                member.membership()::members,
                new MemberInquiry(member.peers(), member.clusterId(), timeout),
                () -> member.store().engine(),
                member.dependencies().filters()::states,
                member.dependencies().filters()::gateReason,
                member.dependencies().authenticators()::states);
    }

    boolean isRestrictedLearner() {
        return member.isRestrictedLearner();
    }

    RequestPipeline pipeline() {
        return pipeline;
    }

    ClusterModule cluster() {
        return cluster;
    }

    AutomaticMembership automatic() {
        return automatic;
    }

    AuthModule auth() {
        return auth;
    }

    KvModule kv() {
        return kv;
    }

    LeaseModule leases() {
        return leases;
    }

    V2Module v2() {
        return v2;
    }

    MaintenanceModule maintenance() {
        return maintenance;
    }

    MemberRequests requests() {
        return requests;
    }
}
