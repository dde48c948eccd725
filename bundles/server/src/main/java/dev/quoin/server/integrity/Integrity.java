package dev.quoin.server.integrity;

import dev.quoin.api.backend.StateStore;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.peer.PeerRequests;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.AlarmRequest.AlarmAction;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import dev.quoin.server.apply.AppliedHashes;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.concurrent.MemberExecutors.Timer;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.config.MembershipFiles;
import dev.quoin.server.config.RebuildAdvice;
import dev.quoin.server.config.StateFile;
import dev.quoin.server.membership.Conditions;
import dev.quoin.server.membership.MemberInquiry;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.proposal.ReadIndexes;
import dev.quoin.server.proposal.Workers;
import dev.quoin.server.raft.RaftLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Wires and schedules the checks of this member's data: against the other members', and against its own checksums. */
public final class Integrity {

    private static final Logger LOG = LoggerFactory.getLogger(Integrity.class);

    /** The time-out for another member's HashKV, enough for a history of some gigabytes. */
    private static final Duration READING = Duration.ofMinutes(1);

    private final CorruptionCheck corruption;
    private final Fencing fencing;
    private final ReplicaComparison comparison;
    private final Scrub scrub;
    private final OtherHistory otherHistory;
    private final BooleanSupplier followsLeader;
    private final MemberOptions options;
    private final CompatibilityLevel level;
    private final CompactionHashCheck compactions;
    private final Proposals proposals;

    public record State(
            Supplier<StateStore> store,
            Supplier<MvccStore> keyValues,
            Membership membership,
            AppliedHashes hashes,
            StateFile file) {}

    /** The parts of the member through which the checks propose, read and reach other members. */
    public record Paths(
            RaftLoop loop,
            Proposals proposals,
            ReadIndexes reads,
            Workers workers,
            PeerRequests peers,
            Conditions conditions) {}

    /**
     * What the checks know of this member's service, and do to it.
     *
     * @param followsLeader whether the member has caught up with a leader, and is not apart from its cluster
     * @param fence stops this member from serving and leading; run periodically while it is fenced
     * @param standApart stops this member from serving and from taking part in Raft, for a reason; may block
     */
    public record Service(BooleanSupplier followsLeader, Runnable fence, Consumer<String> standApart) {}

    public Integrity(
            MemberOptions options,
            CompatibilityLevel level,
            MemberDependencies dependencies,
            State state,
            Headers headers,
            Paths paths,
            Service service) {
        this.followsLeader = service.followsLeader();
        MembershipFiles files = new MembershipFiles(options.directory(), dependencies.disk());
        otherHistory = new OtherHistory(state, paths, files, service.standApart());
        this.options = options;
        this.level = level;
        this.proposals = paths.proposals();
        Membership membership = state.membership();
        Workers workers = paths.workers();
        RaftLoop loop = paths.loop();
        long self = headers.memberId();
        Duration timeout = Duration.ofMillis(options.requestTimeoutMillis());
        PeerHashes hashes =
                new PeerHashes(self, membership, new MemberInquiry(paths.peers(), headers.clusterId(), timeout));
        boolean namesMembers = level.atLeast(CompatibilityLevel.V3_6);
        corruption = new CorruptionCheck(
                state.keyValues(),
                hashes,
                loop,
                paths.reads(),
                workers,
                differs -> raiseCorrupt(namesMembers ? differs : 0));
        compactions = new CompactionHashCheck(state.keyValues(), hashes, loop, namesMembers, this::raiseCorrupt);
        fencing = new Fencing(
                state.file(),
                workers,
                dependencies.meters(),
                paths.conditions(),
                options.safeguards().fencing(),
                service.fence(),
                () -> RebuildAdvice.of(options.directory(), clientUrlsOfOthers(membership, self)));
        PeerHashes slow =
                new PeerHashes(self, membership, new MemberInquiry(paths.peers(), headers.clusterId(), READING));
        DivergenceCheck divergence =
                new DivergenceCheck(state.keyValues(), slow, workers, dependencies.clock(), fencing);
        ReplicaHashes others = new ReplicaHashes(
                self, membership, new MemberInquiry(paths.peers(), headers.clusterId(), options.inquiryTimeout()));
        comparison = new ReplicaComparison(
                state.hashes(),
                others,
                new HistoryComparison(state.keyValues(), slow, workers, dependencies.clock()),
                divergence,
                dependencies.meters());
        scrub = new Scrub(
                new Scrub.Stored(state.store(), state.keyValues()),
                loop,
                workers,
                dependencies.clock(),
                dependencies.meters(),
                fencing,
                options.integrity().scrub());
    }

    private static List<String> clientUrlsOfOthers(Membership membership, long self) {
        return membership.voters().stream()
                .filter(voter -> voter.id() != self)
                .flatMap(voter -> voter.clientUrls().stream())
                .toList();
    }

    /** Schedules the checks that are enabled. */
    public void start(Timer ticker) {
        MemberOptions.Integrity wanted = options.integrity();
        ticker.every(ReplicaComparison.INTERVAL_MILLIS, this::compare);
        if (wanted.scrub().bytesPerSecond() > 0) {
            ticker.every(Scrub.INTERVAL_MILLIS, scrub);
        }
        every("enabled corruption checking", options.cluster().corruptCheckMillis(), ticker, corruption);
        if (wanted.compactHashCheck() && level.atLeast(CompatibilityLevel.V3_5)) {
            every("enabled compact hash checking", wanted.compactHashMillis(), ticker, compactions);
        }
    }

    /** Another hash means corruption only within one history, and only catching up with a leader shows that. */
    private void compare() {
        otherHistory.run();
        if (followsLeader.getAsBoolean()) {
            comparison.run();
        } else {
            fencing.enforce();
        }
    }

    /** Takes the member out of service again if an earlier run has fenced it, or has found another history. */
    public void resume() throws IOException {
        fencing.resume();
        otherHistory.resume();
    }

    /** Compares the data with the other members' now. May take long. */
    public boolean agreesWithPeers() throws IOException {
        return corruption.agrees();
    }

    /** Returns whether the checksum scan has found damage, or the member is fenced. */
    public boolean suspect() {
        return fencing.fenced() || !damage().isEmpty();
    }

    /** Starts the checksum scan, for a store that a snapshot has replaced or whose records the start has not read. */
    public void scanSoon() {
        scrub.again();
    }

    /** How the data differs from the other members'; the empty string if it does not. */
    public String difference() {
        return comparison.difference();
    }

    /** Why the member is fenced; the empty string if it is not. */
    public String fenceReason() {
        return fencing.reason();
    }

    /** What the checksum scan found; the empty string for nothing. */
    public String damage() {
        return scrub.damage();
    }

    private static void every(String message, long millis, Timer ticker, Runnable task) {
        if (millis > 0) {
            LOG.atInfo().addKeyValue("interval", millis + "ms").log(message);
            ticker.every(millis, task);
        }
    }

    /** Raises CORRUPT for a member, or for 0 if the corrupt member is unknown. */
    private void raiseCorrupt(long member) {
        AlarmRequest request = AlarmRequest.newBuilder()
                .setAction(AlarmAction.ACTIVATE)
                .setAlarm(AlarmType.CORRUPT)
                .setMemberID(member)
                .build();
        proposals.propose(InternalRaftRequest.newBuilder().setAlarm(request), outcome -> {});
    }
}
