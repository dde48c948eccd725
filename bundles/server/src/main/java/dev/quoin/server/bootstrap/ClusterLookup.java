package dev.quoin.server.bootstrap;

import dev.quoin.api.peer.PeerRequest;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.peer.PeerResponse;
import dev.quoin.api.peer.PeerTransports;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.EtcdRelease;
import dev.quoin.server.membership.MembershipJson;
import dev.quoin.server.membership.Version;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks a running cluster about itself before this member is part of it. Blocks; the member's own thread.
 *
 * <p>With {@code --initial-cluster-state=existing}, it asks the members until one has a member list that matches
 * {@code --initial-cluster}. etcd gives up if the first list does not match, for example because that member lags.
 */
public final class ClusterLookup {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterLookup.class);
    private static final Duration JOIN_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration FOUND_TIMEOUT = Duration.ofSeconds(1);
    private static final int OK = 200;

    private final PeerRequests peers;

    ClusterLookup(PeerRequests peers) {
        this.peers = peers;
    }

    /** Returns the peer transport. If it is not installed, the error says {@code why} it is needed. */
    public static PeerTransports transports(MemberDependencies dependencies, String why) throws BootException {
        PeerTransports peers = dependencies.peers();
        if (peers == null) {
            throw new BootException(
                    why
                            + ", which needs the peer transport; install the bundle dev.quoin.peer, which the feature cluster has");
        }
        return peers;
    }

    /**
     * The cluster that this member joins, checked as etcd does: as many members as configured, each known by its URLs.
     *
     * @param configured the members of {@code --initial-cluster}; their ids are ignored
     * @param requested the level that this member is to have, if one is configured
     */
    RemoteCluster join(InitialCluster configured, Optional<EtcdRelease> requested) throws BootException {
        RemoteCluster found = fitting(configured);
        return found.at(version(found, configured.ownUrls(), range(found, configured.ownUrls(), requested)));
    }

    /**
     * The first member list that matches the configured one; throws the first mismatch if none does. etcd takes the first list
     * that it gets, so a join fails there whenever a lagging member answers first, although that member may need the newcomer's
     * vote to catch up.
     */
    private RemoteCluster fitting(InitialCluster configured) throws BootException {
        BootException refusal = null;
        for (String url : configured.otherUrls()) {
            Optional<RemoteCluster> found = ask(url, JOIN_TIMEOUT, true);
            if (found.isPresent()) {
                Optional<String> misfit = misfit(found.get(), configured);
                if (misfit.isEmpty()) {
                    return found.get();
                }
                refusal = refusal == null
                        ? new BootException("error validating peerURLs " + found.get() + ": " + misfit.get())
                        : refusal;
            }
        }
        throw refusal == null
                ? new BootException("cannot fetch cluster info from peer urls: could not retrieve "
                        + "cluster information from the given URLs")
                : refusal;
    }

    private static Optional<String> misfit(RemoteCluster found, InitialCluster configured) {
        if (found.members().size() != configured.members().size()) {
            return Optional.of("member count is unequal");
        }
        return found.members().stream()
                .filter(member -> configured.members().stream()
                        .noneMatch(own -> SameUrls.same(own.peerUrls(), member.peerUrls())))
                .findFirst()
                .map(member -> "PeerURLs: no match found for existing member (" + Long.toHexString(member.id()) + ", ["
                        + String.join(" ", member.peerUrls()) + "]), last resolver error (none)");
    }

    /** Whether the cluster that is to be bootstrapped runs already and knows this member as one that has served. */
    boolean bootstrapped(InitialCluster initial) {
        return initial.otherUrls().stream()
                .map(url -> ask(url, FOUND_TIMEOUT, false))
                .flatMap(Optional::stream)
                .findFirst()
                .map(cluster -> cluster.members().stream()
                        .anyMatch(member -> member.id() == initial.memberId()
                                && !member.clientUrls().isEmpty()))
                .orElse(false);
    }

    /** The lowest cluster version that the other members report. At least one must report one, and all must be in the range. */
    private Version version(RemoteCluster cluster, Collection<String> own, Range allowed) throws BootException {
        Version lowest = null;
        for (ClusterMember member : cluster.members()) {
            Optional<Version> reported =
                    SameUrls.same(own, member.peerUrls()) ? Optional.empty() : clusterVersion(member.peerUrls());
            if (reported.isEmpty()) {
                continue;
            }
            Version version = reported.get();
            if (version.below(allowed.lowest) || allowed.highest.below(version)) {
                LOG.atWarn()
                        .addKeyValue("remote-member-id", Long.toHexString(member.id()))
                        .addKeyValue("remote-member-cluster-version", version)
                        .addKeyValue("minimum-cluster-version-supported", allowed.lowest)
                        .addKeyValue("maximum-cluster-version-supported", allowed.highest)
                        .log("cluster version of remote member is not compatible");
                throw new BootException("incompatible with current running cluster");
            }
            lowest = lowest == null || version.below(lowest) ? version : lowest;
        }
        if (lowest == null) {
            throw new BootException("incompatible with current running cluster");
        }
        return lowest;
    }

    /** The cluster versions with which a member may join. */
    private record Range(Version lowest, Version highest) {}

    /**
     * As etcd from 3.5 on: a cluster that is being downgraded takes only members of the version it goes down to, which is one
     * below its own.
     */
    private Range range(RemoteCluster cluster, Collection<String> own, Optional<EtcdRelease> requested) {
        Version highest = highest(requested);
        boolean asks = requested
                .map(release -> release.level().atLeast(CompatibilityLevel.V3_5))
                .orElse(true);
        return asks && downgrading(cluster, own)
                ? new Range(highest.nextMinor(), highest.nextMinor())
                : new Range(Version.LOWEST, highest);
    }

    /** Whether a downgrade is in progress. The first answer suffices, because it follows a read index. */
    private boolean downgrading(RemoteCluster cluster, Collection<String> own) {
        for (ClusterMember member : cluster.members()) {
            if (SameUrls.same(own, member.peerUrls())) {
                continue;
            }
            for (String url : member.peerUrls()) {
                String reported = get(url, "/downgrade/enabled", JOIN_TIMEOUT, true)
                        .map(response -> new String(response.body(), StandardCharsets.UTF_8).strip())
                        .orElse("");
                if (reported.equals("true") || reported.equals("false")) {
                    return reported.equals("true");
                }
            }
        }
        return false;
    }

    private Optional<Version> clusterVersion(List<String> urls) {
        for (String url : urls) {
            Optional<PeerResponse> response = get(url, "/version", JOIN_TIMEOUT, true);
            if (response.isPresent()) {
                return MembershipJson.versionField(response.get().body(), "etcdcluster")
                        .flatMap(Version::parse);
            }
        }
        return Optional.empty();
    }

    /** The members as one of them lists them, if it answers. */
    private Optional<RemoteCluster> ask(String url, Duration timeout, boolean logFailures) {
        return get(url, "/members", timeout, logFailures).flatMap(response -> cluster(url, response, logFailures));
    }

    private static Optional<RemoteCluster> cluster(String url, PeerResponse response, boolean logFailures) {
        try {
            List<ClusterMember> members =
                    new ArrayList<>(MembershipJson.parseMembers(new String(response.body(), StandardCharsets.UTF_8)));
            String id = response.headers().getOrDefault("x-etcd-cluster-id", "");
            if (members.isEmpty()) {
                return Optional.empty();
            }
            return Optional.of(new RemoteCluster(Long.parseUnsignedLong(id, 16), members, Optional.empty()));
        } catch (IOException | NumberFormatException e) {
            if (logFailures) {
                LOG.atWarn().addKeyValue("address", url).setCause(e).log("failed to unmarshal cluster response");
            }
            return Optional.empty();
        }
    }

    private Optional<PeerResponse> get(String url, String path, Duration timeout, boolean logFailures) {
        Throwable failure;
        try {
            PeerResponse response =
                    peers.send(PeerRequest.get(url, path, timeout)).join();
            if (response.status() == OK) {
                return Optional.of(response);
            }
            failure = new IOException("status " + response.status());
        } catch (CompletionException e) {
            failure = e;
        }
        if (logFailures) {
            LOG.atWarn().addKeyValue("address", url + path).setCause(failure).log("failed to get cluster response");
        }
        return Optional.empty();
    }

    /** The highest cluster version that this member can serve: that of the requested release, or else of the newest. */
    public static Version highest(Optional<EtcdRelease> requested) {
        return requested.orElse(EtcdRelease.newest()).version().cluster();
    }
}
