package dev.quoin.api.raft;

import java.util.random.RandomGenerator;

/**
 * The Raft settings of one member. Sizes are bytes of entry payload. The limits for one message and for the committed
 * entries of one {@link Ready} count 16 additional bytes for each entry.
 *
 * @param id this member's id, not {@link Raft#NONE}
 * @param electionTicks ticks without a leader after which a follower campaigns, randomized up to twice that (paper
 *     §5.2); above {@code heartbeatTicks}
 * @param heartbeatTicks the number of ticks between heartbeats, at least 1
 * @param maxSizePerMsg the maximum size of the entries in one APP message; a single larger entry is still sent
 * @param maxCommittedSizePerReady the maximum size of the committed entries in one {@link Ready}; a single larger entry
 *     is still delivered
 * @param maxUncommittedEntriesSize bytes a leader keeps uncommitted before it drops proposals; one proposal is always
 *     admitted when nothing is uncommitted
 * @param maxInflightMsgs the maximum number of unacknowledged APP messages to one follower
 * @param maxInflightBytes the maximum size of the unacknowledged APP messages to one follower; one message is always
 *     allowed
 * @param checkQuorum whether a leader steps down if no majority responds within an election timeout, and members ignore
 *     vote requests while they are in contact with a leader
 * @param preVote whether a member checks that it could win before it starts an election (thesis §9.6)
 * @param readOnlyOption how read indexes are confirmed
 * @param disableProposalForwarding whether a follower drops proposals instead of forwarding them to the leader
 * @param stepDownOnRemoval whether a leader steps down when it applies its own removal or demotion to a learner
 * @param random the generator that randomizes election timeouts, which only the {@link Raft} may use afterwards
 */
public record RaftConfig(
        long id,
        int electionTicks,
        int heartbeatTicks,
        long maxSizePerMsg,
        long maxCommittedSizePerReady,
        long maxUncommittedEntriesSize,
        int maxInflightMsgs,
        long maxInflightBytes,
        boolean checkQuorum,
        boolean preVote,
        ReadOnlyOption readOnlyOption,
        boolean disableProposalForwarding,
        boolean stepDownOnRemoval,
        RandomGenerator random) {

    /**
     * Validates the settings.
     *
     * @throws IllegalArgumentException if a value is out of range, or lease-based reads are selected without quorum
     *     checks
     */
    public RaftConfig {
        require(id != Raft.NONE, "id must not be 0");
        require(heartbeatTicks > 0, "heartbeatTicks must be positive");
        require(electionTicks > heartbeatTicks, "electionTicks must exceed heartbeatTicks");
        require(maxSizePerMsg >= 0, "maxSizePerMsg must not be negative");
        require(maxCommittedSizePerReady > 0, "maxCommittedSizePerReady must be positive");
        require(maxUncommittedEntriesSize > 0, "maxUncommittedEntriesSize must be positive");
        require(maxInflightMsgs > 0, "maxInflightMsgs must be positive");
        require(maxInflightBytes >= maxSizePerMsg, "maxInflightBytes must be at least maxSizePerMsg");
        require(readOnlyOption != ReadOnlyOption.LEASE_BASED || checkQuorum, "lease-based reads need checkQuorum");
    }

    /**
     * Returns a builder with the defaults of etcd's server: an election timeout of 10 ticks, a heartbeat every tick, 1
     * MiB per message, 512 messages in flight, quorum checks on and pre-vote off.
     */
    public static Builder builder(long id, RandomGenerator random) {
        return new Builder(id, random);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    /** Sets the fields of a {@link RaftConfig} by name. Not thread-safe. */
    public static final class Builder {
        private static final long MIB = 1L << 20;

        private final long id;
        private final RandomGenerator random;
        private int electionTicks = 10;
        private int heartbeatTicks = 1;
        private long maxSizePerMsg = MIB;
        private long maxCommittedSizePerReady = 4 * MIB;
        private long maxUncommittedEntriesSize = 1024 * MIB;
        private int maxInflightMsgs = 512;
        private long maxInflightBytes = 64 * MIB;
        private boolean checkQuorum = true;
        private boolean preVote;
        private ReadOnlyOption readOnlyOption = ReadOnlyOption.SAFE;
        private boolean disableProposalForwarding;
        private boolean stepDownOnRemoval;

        private Builder(long id, RandomGenerator random) {
            this.id = id;
            this.random = random;
        }

        /** Sets {@link RaftConfig#electionTicks()} and {@link RaftConfig#heartbeatTicks()}. */
        public Builder ticks(int election, int heartbeat) {
            electionTicks = election;
            heartbeatTicks = heartbeat;
            return this;
        }

        /** Sets {@link RaftConfig#maxSizePerMsg()}. */
        public Builder maxSizePerMsg(long value) {
            maxSizePerMsg = value;
            return this;
        }

        /** Sets {@link RaftConfig#maxCommittedSizePerReady()}. */
        public Builder maxCommittedSizePerReady(long value) {
            maxCommittedSizePerReady = value;
            return this;
        }

        /** Sets {@link RaftConfig#maxUncommittedEntriesSize()}. */
        public Builder maxUncommittedEntriesSize(long value) {
            maxUncommittedEntriesSize = value;
            return this;
        }

        /** Sets {@link RaftConfig#maxInflightMsgs()}. */
        public Builder maxInflightMsgs(int value) {
            maxInflightMsgs = value;
            return this;
        }

        /** Sets {@link RaftConfig#maxInflightBytes()}. */
        public Builder maxInflightBytes(long value) {
            maxInflightBytes = value;
            return this;
        }

        /** Sets {@link RaftConfig#checkQuorum()}. */
        public Builder checkQuorum(boolean value) {
            checkQuorum = value;
            return this;
        }

        /** Sets {@link RaftConfig#preVote()}. */
        public Builder preVote(boolean value) {
            preVote = value;
            return this;
        }

        /** Sets {@link RaftConfig#readOnlyOption()}. */
        public Builder readOnlyOption(ReadOnlyOption value) {
            readOnlyOption = value;
            return this;
        }

        /** Sets {@link RaftConfig#disableProposalForwarding()}. */
        public Builder disableProposalForwarding(boolean value) {
            disableProposalForwarding = value;
            return this;
        }

        /** Sets {@link RaftConfig#stepDownOnRemoval()}. */
        public Builder stepDownOnRemoval(boolean value) {
            stepDownOnRemoval = value;
            return this;
        }

        /**
         * Creates the configuration from the values set so far.
         *
         * @throws IllegalArgumentException if a value is out of range
         */
        public RaftConfig build() {
            return new RaftConfig(
                    id,
                    electionTicks,
                    heartbeatTicks,
                    maxSizePerMsg,
                    maxCommittedSizePerReady,
                    maxUncommittedEntriesSize,
                    maxInflightMsgs,
                    maxInflightBytes,
                    checkQuorum,
                    preVote,
                    readOnlyOption,
                    disableProposalForwarding,
                    stepDownOnRemoval,
                    random);
        }
    }
}
