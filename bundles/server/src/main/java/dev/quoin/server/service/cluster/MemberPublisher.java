package dev.quoin.server.service.cluster;

import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.rpc.etcdserverpb.Request;
import dev.quoin.rpc.membershippb.Attributes;
import dev.quoin.rpc.membershippb.ClusterMemberAttrSetRequest;
import dev.quoin.rpc.membershippb.ClusterVersionSetRequest;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.membership.AllowedEntries;
import dev.quoin.server.membership.MemberIds;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.MembershipJson;
import dev.quoin.server.membership.Version;
import dev.quoin.server.proposal.Proposals;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes this member's name and client URLs after each start and, on the leader, the cluster's version.
 *
 * <p>{@link AllowedEntries} decides whether these are v2 or v3 requests.
 */
public final class MemberPublisher implements ClusterVersions.Proposer {

    private static final Logger LOG = LoggerFactory.getLogger(MemberPublisher.class);

    private final MemberOptions options;
    private final Headers headers;
    private final Membership membership;
    private final Proposals proposals;
    private final AllowedEntries entries;
    private final AtomicLong attempts = new AtomicLong();
    private final AtomicBoolean succeeded = new AtomicBoolean();
    private volatile @Nullable Runnable refused;

    public MemberPublisher(
            MemberOptions options,
            Headers headers,
            Membership membership,
            Proposals proposals,
            AllowedEntries entries) {
        this.options = options;
        this.headers = headers;
        this.membership = membership;
        this.proposals = proposals;
        this.entries = entries;
    }

    /**
     * Publishes name and client URLs, retrying until that succeeds, and then runs the task. A further call adds an attempt: the
     * first one that succeeds counts, and only the latest one is retried.
     */
    public void publish(Runnable published) {
        long attempt = attempts.incrementAndGet();
        proposeAttributes(outcome -> {
            if (outcome.failure() == null && succeeded.compareAndSet(false, true)) {
                // Scripts connect when they read "published", so the endpoint logs that once the ports are open.
                LOG.atInfo()
                        .addKeyValue("local-member-id", MemberIds.hex(headers.memberId()))
                        .addKeyValue("local-member-attributes", attributes())
                        .addKeyValue("cluster-id", MemberIds.hex(headers.clusterId()))
                        .addKeyValue("publish-timeout", options.requestTimeoutMillis() + "ms")
                        .log("committed local member attributes through raft");
                published.run();
            } else if (outcome.failure() != null && !succeeded.get() && attempt == attempts.get()) {
                failed(outcome.failure(), published);
            }
        });
    }

    /** Retries. A synchronous refusal is left to {@link #publishRefused}, because an immediate retry would recurse without end. */
    private void failed(MemberException failure, Runnable published) {
        if (failure.text().equals(EtcdError.STOPPED.text())) {
            LOG.info("stopped before the local member was published to the cluster through raft");
            return;
        }
        LOG.atWarn().setCause(failure).log("failed to publish local member to cluster through raft");
        boolean atOnce = failure.text().equals(EtcdError.TOO_MANY_REQUESTS.text())
                || failure.text().equals(EtcdError.NOT_CAPABLE.text());
        if (atOnce) {
            refused = published;
        } else {
            publish(published);
        }
    }

    /** Retries a publication that was refused synchronously. Called every few seconds. */
    public void publishRefused() {
        Runnable published = refused;
        if (published != null) {
            refused = null;
            publish(published);
        }
    }

    @Override
    public void proposeEndOfDowngrade(Runnable done) {
        LOG.atInfo().addKeyValue("cluster-version", membership.clusterVersion()).log("the cluster has been downgraded");
        proposals.propose(Downgrades.entry(Optional.empty()), outcome -> {
            if (outcome.failure() != null) {
                LOG.atWarn().setCause(outcome.failure()).log("failed to cancel downgrade");
            }
            done.run();
        });
    }

    @Override
    public void proposeVersion(Version version, Runnable done) {
        String current = membership.clusterVersion();
        LOG.atInfo()
                .addKeyValue("from", current)
                .addKeyValue("to", version.series())
                .log(current.isEmpty() ? "setting up initial cluster version" : "updating cluster version");
        proposeVersion(version, outcome -> {
            MemberException failure = outcome.failure();
            if (failure == null) {
                LOG.atInfo().addKeyValue("cluster-version", version.series()).log("cluster version is updated");
            } else {
                LOG.atWarn().setCause(failure).log("failed to update cluster version");
            }
            done.run();
        });
    }

    private void proposeAttributes(Proposals.Completion completion) {
        if (entries.allowsMembershipAsV3()) {
            Attributes attributes = Attributes.newBuilder()
                    .setName(options.name())
                    .addAllClientUrls(options.advertiseClientUrls())
                    .build();
            proposals.propose(
                    InternalRaftRequest.newBuilder()
                            .setClusterMemberAttrSet(ClusterMemberAttrSetRequest.newBuilder()
                                    .setMemberID(headers.memberId())
                                    .setMemberAttributes(attributes)),
                    completion);
        } else {
            proposals.propose(put(Membership.attributesPath(headers.memberId()), attributes()), completion);
        }
    }

    private void proposeVersion(Version version, Proposals.Completion completion) {
        if (entries.allowsMembershipAsV3()) {
            proposals.propose(
                    InternalRaftRequest.newBuilder()
                            .setClusterVersionSet(
                                    ClusterVersionSetRequest.newBuilder().setVer(version.toString())),
                    completion);
        } else {
            proposals.propose(put(Membership.versionPath(), version.toString()), completion);
        }
    }

    private String attributes() {
        return MembershipJson.attributes(options.name(), options.advertiseClientUrls());
    }

    private static Request.Builder put(String path, String value) {
        return Request.newBuilder().setMethod("PUT").setPath(path).setVal(value);
    }
}
