package dev.quoin.server.service.cluster;

import dev.quoin.api.backend.BackendException;
import dev.quoin.server.concurrent.MemberExecutors.Timer;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.membership.MemberInquiry;
import dev.quoin.server.membership.MemberVersions;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.PeerReleases;
import dev.quoin.server.membership.Reconfiguration;
import dev.quoin.server.membership.Releases;
import dev.quoin.server.membership.Version;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;
import java.time.Duration;
import java.util.function.Predicate;

/** Builds the Cluster service, publishes this member's attributes, and monitors the versions of the members. */
public final class ClusterModule {

    private static final long VERSION_MILLIS = 4_000;

    private final MemberContext member;
    private final RequestPipeline pipeline;
    private final ClusterService service;
    private final MembersHandler peerHandler;
    private final PeerReleases peerReleases;
    private final Transfers transfers;
    private final Downgrades downgrades;
    private final Releases releases;
    private final MemberPublisher publisher;
    private final ClusterVersions versions;
    private final Promotions promotions;
    private final RestoredRevision restoredRevision;

    /** Builds the service; {@code allowed} tells whether this member can run with a given cluster version. */
    public ClusterModule(MemberContext member, RequestPipeline pipeline, Predicate<Version> allowed)
            throws BackendException {
        this.member = member;
        this.pipeline = pipeline;
        MemberOptions options = member.options();
        Membership membership = member.membership();
        Proposals proposals = pipeline.proposals();
        Duration timeout = Duration.ofMillis(options.requestTimeoutMillis());

        Reconfiguration rules =
                new Reconfiguration(options.cluster().strictReconfigCheck(), membership, pipeline.connections());
        promotions = new Promotions(member.loop(), membership, rules, proposals, pipeline.leader(), member.meters());
        service = new ClusterService(
                membership,
                rules,
                promotions,
                proposals,
                pipeline.reads(),
                pipeline.guard(),
                member.headers(),
                () -> member.clock().wallMillis() / 1_000,
                member.dependencies().peers() != null);
        peerHandler = new MembersHandler(membership, promotions, member.clusterId());
        transfers = new Transfers(
                member.loop(),
                membership,
                pipeline.connections(),
                pipeline.timer(),
                member.clock(),
                options.raft().heartbeatMillis(),
                options.requestTimeoutMillis());

        releases = new Releases(member.meters());
        MemberInquiry inquiry = new MemberInquiry(member.peers(), member.clusterId(), timeout);
        peerReleases = new PeerReleases(
                member.id(), membership, inquiry, member.transport()::activeSince, member.clock()::nanos, releases);
        publisher = new MemberPublisher(options, member.headers(), membership, proposals, pipeline.entries());
        MemberVersions others = new MemberVersions(member.peers(), member.clusterId(), timeout);
        versions = new ClusterVersions(member.id(), membership, others, member.loop(), publisher, allowed);
        downgrades =
                new Downgrades(membership.versions(), proposals, pipeline.reads(), pipeline.guard(), member::header);
        restoredRevision = new RestoredRevision(member, pipeline);
    }

    /** Schedules the checks of the members' versions and of a downgrade, and the retry of a refused publication. */
    public void start() {
        Timer timer = pipeline.timer();
        timer.every(RequestPipeline.POLL_MILLIS, peerReleases::poll);
        timer.every(VERSION_MILLIS, () -> {
            publisher.publishRefused();
            versions.monitor();
        });
        long downgradeMillis = member.options().cluster().downgradeCheckMillis();
        if (downgradeMillis > 0) {
            timer.every(downgradeMillis, versions::monitorDowngrade);
        }
    }

    /** Proposes this member's name and client URLs, and runs {@code published} when that entry has been applied. */
    public void publish(Runnable published) {
        publisher.publish(published);
    }

    /** Whether the cluster was restored, and its revision is still undecided. Nothing may be written until then. */
    public boolean awaitsRevision() {
        return !restoredRevision.isDecided();
    }

    /** See {@link RestoredRevision#whenDecided}. */
    public void whenRevisionDecided(Runnable serve) {
        restoredRevision.whenDecided(serve);
    }

    /** Checks whether the cluster version must change, without waiting for the periodic check. */
    public void monitorVersion() {
        versions.monitor();
    }

    /** See {@link ClusterVersions#decideWithQuorum}. */
    public void decideVersionNow() {
        versions.decideWithQuorum(id -> member.transport().activeSince(id) != 0);
    }

    /** Forgets the releases of the other members, which the metrics show. */
    public void close() {
        releases.retain(id -> false);
    }

    public ClusterService service() {
        return service;
    }

    public MembersHandler peerHandler() {
        return peerHandler;
    }

    public Promotions promotions() {
        return promotions;
    }

    public Transfers transfers() {
        return transfers;
    }

    public Downgrades downgrades() {
        return downgrades;
    }
}
