package dev.quoin.server.service.v2;

import dev.quoin.server.peers.AppendTraffic;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;

/** Builds the v2 service, and runs the expiry of v2 keys. */
public final class V2Module {

    private final MemberContext member;
    private final RequestPipeline pipeline;
    private final AppendTraffic traffic;
    private final V2Service service;

    public V2Module(MemberContext member, RequestPipeline pipeline, AppendTraffic traffic) {
        this.member = member;
        this.pipeline = pipeline;
        this.traffic = traffic;
        service = new V2Service(
                member::tree,
                member.membership(),
                pipeline.proposals(),
                pipeline.reads(),
                pipeline.workers(),
                member.loop(),
                member.clusterId(),
                traffic);
    }

    /** Schedules the expiry of v2 keys. */
    public void start() {
        V2Expiry expiry = new V2Expiry(member::tree, member.loop(), pipeline.proposals(), member.clock());
        pipeline.scheduleEssential("v2 expiry", V2Expiry.INTERVAL_MILLIS, expiry);
    }

    /** Records the leader's ID for the v2 statistics; 0 means that there is no leader. */
    public void recordLeader(long leader) {
        traffic.leader(leader);
    }

    public V2Service service() {
        return service;
    }
}
