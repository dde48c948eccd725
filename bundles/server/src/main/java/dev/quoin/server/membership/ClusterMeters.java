package dev.quoin.server.membership;

import dev.quoin.api.metrics.Meters;
import java.util.HashSet;
import java.util.Set;

/** Gauges whose labels follow the cluster: one series for each member and each cluster version seen. One thread at a time. */
public final class ClusterMeters implements Runnable {

    private final Meters meters;
    private final Membership membership;
    private final long self;
    private final Set<Long> members = new HashSet<>();
    private final Set<String> versions = new HashSet<>();

    public ClusterMeters(Meters meters, Membership membership, long self) {
        this.meters = meters;
        this.membership = membership;
        this.self = self;
        addMember(self);
        addVersion(membership.versions().own().version().series());
    }

    /** Adds the series of new members and of a new version. */
    @Override
    public void run() {
        membership.members().forEach(member -> addMember(member.id()));
        Version.parse(membership.clusterVersion()).map(Version::series).ifPresent(this::addVersion);
    }

    private void addMember(long id) {
        if (members.add(id)) {
            meters.gauge(
                    "etcd_network_known_peers",
                    "1 for each member of the cluster, 0 for one that was removed.",
                    () -> membership.member(id) == null ? 0 : 1,
                    "Local",
                    MemberIds.hex(self),
                    "Remote",
                    MemberIds.hex(id));
        }
    }

    private void addVersion(String series) {
        if (versions.add(series)) {
            meters.gauge(
                    "etcd_cluster_version",
                    "Which version is running. 1 for 'cluster_version' label with current cluster version",
                    () -> membership.clusterVersion().startsWith(series + ".") ? 1 : 0,
                    "cluster_version",
                    series);
        }
    }
}
