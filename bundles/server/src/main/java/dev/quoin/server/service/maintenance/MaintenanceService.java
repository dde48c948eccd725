package dev.quoin.server.service.maintenance;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.MoveCanceledException;
import dev.quoin.api.backend.MoveRefusedException;
import dev.quoin.api.backend.NoSpaceException;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.env.Clock;
import dev.quoin.api.metrics.Histogram;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.api.mvcc.KvHash;
import dev.quoin.api.mvcc.MvccStore;
import dev.quoin.api.server.Caller;
import dev.quoin.api.server.CompatibilityLevel;
import dev.quoin.api.server.EtcdError;
import dev.quoin.api.server.MemberException;
import dev.quoin.api.server.PinnedImage;
import dev.quoin.api.server.Reply;
import dev.quoin.api.snapshot.DatabaseImages;
import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.archive.ReadLogResponse;
import dev.quoin.rpc.etcdserverpb.AlarmMember;
import dev.quoin.rpc.etcdserverpb.AlarmRequest;
import dev.quoin.rpc.etcdserverpb.AlarmResponse;
import dev.quoin.rpc.etcdserverpb.AlarmType;
import dev.quoin.rpc.etcdserverpb.DefragmentResponse;
import dev.quoin.rpc.etcdserverpb.DowngradeInfo;
import dev.quoin.rpc.etcdserverpb.DowngradeRequest;
import dev.quoin.rpc.etcdserverpb.DowngradeResponse;
import dev.quoin.rpc.etcdserverpb.HashKVRequest;
import dev.quoin.rpc.etcdserverpb.HashKVResponse;
import dev.quoin.rpc.etcdserverpb.HashResponse;
import dev.quoin.rpc.etcdserverpb.MoveLeaderRequest;
import dev.quoin.rpc.etcdserverpb.MoveLeaderResponse;
import dev.quoin.rpc.etcdserverpb.StatusResponse;
import dev.quoin.server.apply.Alarms;
import dev.quoin.server.apply.AppliedIndex;
import dev.quoin.server.apply.Headers;
import dev.quoin.server.apply.Quota;
import dev.quoin.server.membership.ClusterMember;
import dev.quoin.server.membership.Membership;
import dev.quoin.server.membership.Version;
import dev.quoin.server.membership.VersionState;
import dev.quoin.server.proposal.Guard;
import dev.quoin.server.proposal.Guard.Action;
import dev.quoin.server.proposal.Proposals;
import dev.quoin.server.proposal.Workers;
import dev.quoin.server.raft.RaftLoop;
import dev.quoin.server.read.ReadFailures;
import dev.quoin.server.service.cluster.Downgrades;
import dev.quoin.server.service.cluster.Transfers;
import java.io.IOException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The Maintenance requests. */
public final class MaintenanceService {

    private static final Logger LOG = LoggerFactory.getLogger(MaintenanceService.class);

    private final State state;
    private final Proposals proposals;
    private final Guard guard;
    private final Headers headers;
    private final Transfers transfers;
    private final Workers workers;
    private final SnapshotWait snapshotWait;
    private final Clock clock;
    private final Histogram snapshotSeconds;

    public record State(
            Supplier<StateStore> store,
            Supplier<MvccStore> keyValues,
            Alarms alarms,
            AppliedIndex applied,
            RaftLoop loop,
            Membership membership,
            DatabaseImages images,
            CompatibilityLevel level,
            Quota quota,
            Downgrades downgrades,
            LogReads logReads) {}

    MaintenanceService(
            State state,
            Proposals proposals,
            Guard guard,
            Headers headers,
            Transfers transfers,
            Workers workers,
            SnapshotWait snapshotWait,
            Clock clock,
            Meters meters) {
        this.state = state;
        this.proposals = proposals;
        this.guard = guard;
        this.headers = headers;
        this.transfers = transfers;
        this.workers = workers;
        this.snapshotWait = snapshotWait;
        this.clock = clock;
        this.snapshotSeconds = meters.histogram(
                "etcd_disk_backend_snapshot_duration_seconds",
                "The latency distribution of backend snapshots.",
                Meters.exponential(0.01, 2, 17));
    }

    public void alarm(Caller caller, AlarmRequest request, Reply<AlarmResponse> reply) {
        if (guard.refused(Action.ADMINISTER, reply)) {
            return;
        }
        boolean withHeader = state.level().atLeast(CompatibilityLevel.V3_5);
        proposals.propose(
                guard.entry(caller).setAlarm(request),
                AlarmResponse.class,
                withHeader ? reply : new WithoutHeader(reply));
    }

    public void status(Reply<StatusResponse> reply) {
        if (guard.refused(Action.STATUS, reply)) {
            return;
        }
        ClusterMember self = state.membership().member(headers.memberId());
        VersionState versions = state.membership().versions();
        // A new store is empty until its first batch, and etcdctl divides by the size.
        long sizeInUse = Math.max(1, state.store().get().sizeInUse());
        StatusResponse.Builder response = StatusResponse.newBuilder()
                .setHeader(headers.at(state.keyValues().get().revision()))
                .setVersion(versions.own().version().toString())
                .setLeader(state.loop().leader())
                .setRaftIndex(state.loop().committed())
                .setRaftAppliedIndex(state.applied().get())
                .setRaftTerm(state.loop().term())
                .setDbSize(Math.max(sizeInUse, state.store().get().totalSize()))
                .setDbSizeInUse(sizeInUse)
                .setIsLearner(self != null && self.learner());
        if (state.level().atLeast(CompatibilityLevel.V3_6)) {
            response.setStorageVersion(versions.storageVersion())
                    .setDowngradeInfo(DowngradeInfo.newBuilder()
                            .setEnabled(versions.downgradeTarget().isPresent())
                            .setTargetVersion(versions.downgradeTarget()
                                    .map(Version::toString)
                                    .orElse("")))
                    .setDbSizeQuota(state.quota().maxBytes());
        }
        if (state.loop().leader() == 0) {
            response.addErrors(EtcdError.NO_LEADER.text());
        }
        for (AlarmMember alarm : state.alarms().get(AlarmType.NONE)) {
            String text = "memberID:" + Long.toUnsignedString(alarm.getMemberID()) + " alarm:" + Alarms.name(alarm);
            response.addErrors(state.level().atLeast(CompatibilityLevel.V3_7) ? text : text + " ");
        }
        reply.done(response.build());
    }

    public void defragment(Reply<DefragmentResponse> reply) {
        if (guard.refused(Action.ADMINISTER, reply)) {
            return;
        }
        workers.maintain(reply, () -> {
            LOG.info("starting defragment");
            try {
                state.store().get().defragment(reply.nanosLeft(), new DefragmentLog(clock));
            } catch (MoveRefusedException | MoveCanceledException | NoSpaceException e) {
                // The store is as it was.
                LOG.atWarn().addKeyValue("error", e.getMessage()).log("failed to defragment");
                throw new MemberException("etcdserver: " + e.getMessage());
            }
            LOG.info("finished defragment");
            return DefragmentResponse.getDefaultInstance();
        });
    }

    public void hash(Reply<HashResponse> reply) {
        if (guard.refused(Action.ADMINISTER, reply)) {
            return;
        }
        workers.maintain(reply, () -> {
            long revision = state.keyValues().get().revision();
            int hash = state.keyValues().get().hash();
            return HashResponse.newBuilder()
                    .setHeader(headers.at(revision))
                    .setHash(hash)
                    .build();
        });
    }

    public void hashKv(HashKVRequest request, Reply<HashKVResponse> reply) {
        if (!guard.refused(Action.ADMINISTER, reply)) {
            workers.maintain(reply, () -> hashKv(request.getRevision()));
        }
    }

    public void snapshot(Reply<PinnedImage> reply) {
        if (!guard.refused(Action.SNAPSHOT, reply)) {
            snapshotWait.then(reply, () -> workers.maintain(reply, () -> stream(reply)));
        }
    }

    public void moveLeader(MoveLeaderRequest request, Reply<MoveLeaderResponse> reply) {
        if (guard.refused(Action.ADMINISTER, reply)) {
            return;
        }
        transfers.to(request.getTargetID(), failure -> {
            if (failure == null) {
                reply.done(MoveLeaderResponse.getDefaultInstance());
            } else {
                reply.failed(new MemberException(failure));
            }
        });
    }

    public void downgrade(DowngradeRequest request, Reply<DowngradeResponse> reply) {
        state.downgrades().handle(request, reply);
    }

    public void readLog(ReadLogRequest request, Reply<ReadLogResponse> reply) {
        if (!guard.refused(Action.READ, reply)) {
            state.logReads().read(request, reply);
        }
    }

    public String snapshotVersion() {
        return state.level().atLeast(CompatibilityLevel.V3_6)
                ? state.membership().versions().recordedStorageVersion()
                : "";
    }

    private HashKVResponse hashKv(long revision) throws CompactedException, FutureRevisionException, IOException {
        KvHash hash = state.keyValues().get().hashKv(revision);
        HashKVResponse.Builder response = HashKVResponse.newBuilder()
                .setHeader(headers.at(hash.currentRevision()))
                .setHash(hash.hash())
                .setCompactRevision(hash.compactRevision());
        if (state.level().atLeast(CompatibilityLevel.V3_6)) {
            response.setHashRevision(hash.hashRevision());
        }
        return response.build();
    }

    private void stream(Reply<PinnedImage> reply) {
        PinnedImage pinned;
        long began = clock.nanos();
        try (BackendSnapshot snapshot = state.store().get().pin()) {
            pinned = new PinnedImage(
                    headers.at(state.keyValues().get().revision()),
                    state.images().prepare(snapshot));
            LOG.atInfo().addKeyValue("total-bytes", pinned.image().size()).log("sending database snapshot to client");
            reply.done(pinned);
            snapshotSeconds.observeNanos(clock.nanos() - began);
        } catch (IOException e) {
            reply.failed(ReadFailures.of(e));
        }
    }

    /** Removes the header from an alarm response, as etcd 3.4 sends none. */
    private record WithoutHeader(Reply<AlarmResponse> reply) implements Reply<AlarmResponse> {
        @Override
        public void done(AlarmResponse response) {
            reply.done(response.toBuilder().clearHeader().build());
        }

        @Override
        public void failed(MemberException failure) {
            reply.failed(failure);
        }
    }
}
