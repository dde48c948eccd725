package dev.quoin.server.config;

import dev.quoin.api.mvcc.MvccOptions;
import dev.quoin.api.raft.RaftConfig;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.server.raft.LoopSettings;
import java.util.random.RandomGenerator;

/** The settings of the other bundles: the operator's options where they are set, and otherwise the level's defaults. */
public record LevelSettings(MemberOptions options, CompatibilityLevel level) {

    private static final long SNAPSHOT_COUNT = 100_000;
    private static final long SNAPSHOT_COUNT_FROM_3_6 = 10_000;
    private static final int TICKS_TO_TRANSFER = 2;
    private static final long MILLIS_PER_SECOND = 1_000;

    /** The limit for each follower. Entries for a lagging follower are copies, which wait on the heap for its connection. */
    private static final long INFLIGHT_BYTES_MAX = MemoryShare.PEER_WINDOW.bytes();

    public RaftConfig raft(long memberId, RandomGenerator random) {
        return RaftConfig.builder(memberId, random)
                .ticks(options.raft().electionTicks(), 1)
                .maxInflightBytes(INFLIGHT_BYTES_MAX)
                .preVote(options.raft().preVote().orElse(level.atLeast(CompatibilityLevel.V3_5)))
                .build();
    }

    public LoopSettings loop(long memberId) {
        MemberOptions.Safeguards safeguards = options.safeguards();
        return new LoopSettings(
                memberId, options.raft().electionTicks(), safeguards.slowDiskTransfer(), safeguards.earlyElection());
    }

    /**
     * The duration from which a log write is a stall. It is just below the election time-out, after which Raft falls silent and
     * could no longer transfer leadership.
     */
    public long stallMillis() {
        MemberOptions.Raft raft = options.raft();
        return Math.max(1, raft.electionTicks() - TICKS_TO_TRANSFER) * raft.heartbeatMillis();
    }

    public MvccOptions keyValues() {
        MemberOptions.Raft raft = options.raft();
        // etcd: a lease lives at least one and a half election timeouts, rounded up to seconds.
        long minTtlMillis = 3L * raft.electionTicks() / 2 * raft.heartbeatMillis();
        return new MvccOptions(
                options.compaction().batchLimit(),
                options.compaction().sleepMillis(),
                (minTtlMillis + MILLIS_PER_SECOND - 1) / MILLIS_PER_SECOND,
                level.atLeast(CompatibilityLevel.V3_5),
                level.atLeast(CompatibilityLevel.V3_5),
                options.integrity().leaseCheckpointPersist() || level.atLeast(CompatibilityLevel.V3_6));
    }

    public SnapshotSettings snapshots() {
        long count = options.raft().snapshotCount();
        long byLevel = level.atLeast(CompatibilityLevel.V3_6) ? SNAPSHOT_COUNT_FROM_3_6 : SNAPSHOT_COUNT;
        return new SnapshotSettings(
                options.directory(),
                count == 0 ? byLevel : count,
                options.storage().maxSnapshots(),
                options.storage().maxWals(),
                level.atLeast(CompatibilityLevel.V3_5));
    }
}
