package dev.quoin.server.config;

import dev.quoin.api.auth.AuthOptions;
import dev.quoin.api.peer.LocalPeer;
import dev.quoin.gocompat.flags.FlagValueException;
import dev.quoin.gocompat.net.MemberList;
import dev.quoin.server.membership.EtcdRelease;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A member's settings, parsed from {@link MemberConfig}.
 *
 * @param requestedRelease the level asked for, empty to take the directory's
 */
public record MemberOptions(
        String name,
        DataDirectory directory,
        Optional<EtcdRelease> requestedRelease,
        List<String> advertiseClientUrls,
        List<String> advertisePeerUrls,
        String initialCluster,
        String initialClusterState,
        String initialClusterToken,
        String v2Deprecation,
        Raft raft,
        Storage storage,
        Limits limits,
        Compaction compaction,
        Cluster cluster,
        Integrity integrity,
        AuthOptions auth,
        boolean authenticatorAllowRoot,
        Streams streams,
        Safeguards safeguards) {

    /**
     * Raft's settings.
     *
     * @param preVote empty for the level's default
     * @param snapshotCount entries between snapshots, 0 for the level's default
     * @param catchUpEntries entries that are kept before a snapshot; empty to decide by their size
     */
    public record Raft(
            long heartbeatMillis,
            long electionMillis,
            Optional<Boolean> preVote,
            long snapshotCount,
            OptionalLong catchUpEntries,
            boolean initialElectionTickAdvance) {

        public int electionTicks() {
            return (int) (electionMillis / heartbeatMillis);
        }
    }

    public record Storage(int maxSnapshots, int maxWals, long quotaBytes) {}

    public record Limits(int maxRequestBytes, long warningApplyMillis) {}

    /**
     * The mode and retention of automatic compaction, and the batch size and pause of every compaction.
     *
     * @param retention the empty string for the store's default
     * @param hosted whether the member runs in an application or an OSGi container, whose new stores compact by default
     */
    public record Compaction(String mode, String retention, int batchLimit, int sleepMillis, boolean hosted) {}

    /**
     * Settings that concern the other members.
     *
     * @param strictReconfigCheck whether changes of membership that could cost the quorum are refused
     * @param maxLearners learners in the cluster, from cluster version 3.6 on
     * @param leaseCheckpoint whether the remaining time of long leases is replicated to all members
     * @param initialCorruptCheck whether the data is compared with the other members' before it is served
     * @param forceNewCluster whether this member removes all other members and continues alone with its data
     * @param corruptCheckMillis time between comparisons of all members' data, 0 for none
     * @param downgradeCheckMillis time between checks whether a downgrade is complete, 0 for none
     * @param members the text of {@code --members}
     */
    public record Cluster(
            boolean strictReconfigCheck,
            int maxLearners,
            boolean leaseCheckpoint,
            boolean initialCorruptCheck,
            boolean forceNewCluster,
            long corruptCheckMillis,
            long downgradeCheckMillis,
            FeatureGates gates,
            String members) {}

    /**
     * Settings of the integrity checks.
     *
     * @param compactHashCheck whether compactions are hashed and the hashes compared, from level 3.5 on
     * @param compactHashMillis time between such comparisons
     * @param leaseCheckpointPersist whether checkpoints of leases outlive a restart, which from level 3.6 on they always do
     * @param scrub the pace of the background checksum scan
     */
    public record Integrity(
            boolean compactHashCheck, long compactHashMillis, boolean leaseCheckpointPersist, ScrubSettings scrub) {}

    /** Which of the safeguards that etcd lacks are on. */
    public record Safeguards(
            boolean diskSpaceAlarm, boolean slowDiskTransfer, boolean earlyElection, boolean fencing) {}

    /** The read and write time-outs of the streams between members. */
    public record Streams(long readMillis, long writeMillis) {}

    /**
     * These options, with the ones that may change while the member runs taken from {@code other}: the quota, and the mode and
     * retention of automatic compaction.
     */
    public MemberOptions adjustedTo(MemberOptions other) {
        return new MemberOptions(
                name,
                directory,
                requestedRelease,
                advertiseClientUrls,
                advertisePeerUrls,
                initialCluster,
                initialClusterState,
                initialClusterToken,
                v2Deprecation,
                raft,
                new Storage(storage.maxSnapshots(), storage.maxWals(), other.storage.quotaBytes()),
                limits,
                new Compaction(
                        other.compaction.mode(),
                        other.compaction.retention(),
                        compaction.batchLimit(),
                        compaction.sleepMillis(),
                        compaction.hosted()),
                cluster,
                integrity,
                auth,
                authenticatorAllowRoot,
                streams,
                safeguards);
    }

    /** Returns whether the member has {@code --members}. */
    public boolean isListed() {
        return !cluster.members().isEmpty();
    }

    /** Returns the peer URLs of {@code --members} by name. A container passes an invalid list on, which then fails the start here. */
    public Map<String, String> listedUrls() {
        try {
            return MemberList.parse(cluster.members()).peerUrls();
        } catch (FlagValueException e) {
            throw new IllegalArgumentException("invalid --members: " + e.getMessage(), e);
        }
    }

    /** How long a request may take: etcd's 5 s for the log and two elections. */
    public long requestTimeoutMillis() {
        return 5_000 + 2 * raft.electionMillis();
    }

    /**
     * How long another member may take to answer a query from its memory. On a new TLS connection that takes up to four round
     * trips, so this is etcd's time-out for dialling a peer and one more election time-out.
     */
    public Duration inquiryTimeout() {
        return Duration.ofMillis(1_000 + 2 * raft.electionMillis());
    }

    public static MemberOptions of(MemberConfig config) {
        FeatureGates gates = FeatureGates.parse(config.feature$_$gates());
        String root = config.data$_$dir().isEmpty() ? config.name() + ".etcd" : config.data$_$dir();
        return new MemberOptions(
                config.name(),
                DataDirectory.of(Path.of(root), config.wal$_$dir()),
                EtcdRelease.of(config.compatibility$_$level()),
                split(config.advertise$_$client$_$urls()),
                split(config.initial$_$advertise$_$peer$_$urls()),
                config.initial$_$cluster(),
                config.initial$_$cluster$_$state(),
                config.initial$_$cluster$_$token(),
                config.v2$_$deprecation(),
                new Raft(
                        config.heartbeat$_$interval(),
                        config.election$_$timeout(),
                        config.pre$_$vote().isEmpty()
                                ? Optional.empty()
                                : Optional.of(Boolean.parseBoolean(config.pre$_$vote())),
                        config.snapshot$_$count(),
                        config.snapshot$_$catchup$_$entries() < 0
                                ? OptionalLong.empty()
                                : OptionalLong.of(config.snapshot$_$catchup$_$entries()),
                        config.initial$_$election$_$tick$_$advance()),
                new Storage(config.max$_$snapshots(), config.max$_$wals(), config.quota$_$backend$_$bytes()),
                new Limits(config.max$_$request$_$bytes(), config.warning$_$apply$_$duration()),
                new Compaction(
                        config.auto$_$compaction$_$mode(),
                        config.auto$_$compaction$_$retention(),
                        config.compaction$_$batch$_$limit(),
                        (int) config.compaction$_$sleep$_$interval(),
                        !config.standalone()),
                new Cluster(
                        config.strict$_$reconfig$_$check(),
                        config.max$_$learners(),
                        gates.on("LeaseCheckpoint", config.experimental$_$enable$_$lease$_$checkpoint()),
                        gates.on("InitialCorruptCheck", config.experimental$_$initial$_$corrupt$_$check()),
                        config.force$_$new$_$cluster(),
                        config.corrupt$_$check$_$time(),
                        config.downgrade$_$check$_$time(),
                        gates,
                        String.join(",", split(config.members()))),
                new Integrity(
                        gates.on("CompactHashCheck", config.experimental$_$compact$_$hash$_$check$_$enabled()),
                        config.compact$_$hash$_$check$_$time(),
                        gates.on(
                                "LeaseCheckpointPersist",
                                config.experimental$_$enable$_$lease$_$checkpoint$_$persist()),
                        new ScrubSettings(config.scrub$_$rate(), config.scrub$_$interval())),
                new AuthOptions(
                        config.auth$_$token(),
                        config.auth$_$token$_$ttl(),
                        config.bcrypt$_$cost(),
                        config.client$_$cert$_$auth(),
                        config.auth$_$audit$_$log()),
                config.authenticator$_$allow$_$root(),
                new Streams(
                        Math.max(LocalPeer.STREAM_MILLIS, config.raft$_$read$_$timeout()),
                        Math.max(LocalPeer.STREAM_MILLIS, config.raft$_$write$_$timeout())),
                new Safeguards(
                        config.disk$_$space$_$alarm(),
                        config.slow$_$disk$_$transfer(),
                        config.early$_$election(),
                        config.fence$_$corrupt$_$member()));
    }

    /** A list may arrive as an array or as one comma-separated string. */
    /** The bundles of {@code --required-filters}. They belong to the filter chain, which outlasts restarts of the member. */
    public static List<String> requiredFilters(MemberConfig config) {
        return split(config.required$_$filters());
    }

    /** Returns whether client requests wait until the member has its cluster's deployment. */
    public static boolean enforcesDeployment(MemberConfig config) {
        return !split(config.deploy$_$public$_$keys()).isEmpty() && !config.deploy$_$optional();
    }

    private static List<String> split(String[] values) {
        return List.of(String.join(",", values).split(",", -1)).stream()
                .map(String::trim)
                .filter(value -> !value.isEmpty())
                .toList();
    }
}
