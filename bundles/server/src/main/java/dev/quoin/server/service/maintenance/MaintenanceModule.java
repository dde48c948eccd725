package dev.quoin.server.service.maintenance;

import dev.quoin.api.auth.AuthStore;
import dev.quoin.api.memory.MemoryBudget;
import dev.quoin.api.shares.MemoryShare;
import dev.quoin.server.access.login.LogoutRecords;
import dev.quoin.server.apply.AppliedHashes;
import dev.quoin.server.apply.ApplyTimes;
import dev.quoin.server.apply.HeapLimit;
import dev.quoin.server.config.FreeSpace;
import dev.quoin.server.raft.Applier;
import dev.quoin.server.service.MemberContext;
import dev.quoin.server.service.RequestPipeline;
import dev.quoin.server.service.cluster.ClusterModule;
import java.util.function.BooleanSupplier;

/** Builds the Maintenance service, and runs the tasks that raise and disarm the NOSPACE alarm. */
public final class MaintenanceModule {

    private final MemberContext member;
    private final RequestPipeline pipeline;
    private final ApplyTimes applyTimes = new ApplyTimes();
    private final MaintenanceService service;
    private final HashKvHandler peerHandler;

    public MaintenanceModule(
            MemberContext member,
            RequestPipeline pipeline,
            ClusterModule cluster,
            AppliedHashes hashes,
            AuthStore auth) {
        this.member = member;
        this.pipeline = pipeline;

        LogReads logReads = new LogReads(
                new LogReads.State(member.applied(), hashes, applyTimes, auth),
                member.loop(),
                pipeline.reads(),
                pipeline.workers(),
                member::header,
                member.clock());
        MaintenanceService.State state = new MaintenanceService.State(
                member::store,
                member::keyValues,
                member.alarms(),
                member.applied(),
                member.loop(),
                member.membership(),
                member.dependencies().images(),
                member.level(),
                member.quota(),
                cluster.downgrades(),
                logReads);
        service = new MaintenanceService(
                state,
                pipeline.proposals(),
                pipeline.guard(),
                member.headers(),
                cluster.transfers(),
                pipeline.workers(),
                new SnapshotWait(member, pipeline),
                member.clock(),
                member.meters());
        peerHandler = new HashKvHandler(member::keyValues, pipeline.workers(), member.level(), member.clusterId());
    }

    /** Schedules the checks of free space and of orphaned alarms, which run only while {@code ready} is true. */
    public void start(BooleanSupplier ready) {
        LogoutRecords.eraseHashedNames(member.store(), pipeline.workers()::maintain);
        HeapLimit heap = member.quota().heapLimit();
        SpaceWatch space = new SpaceWatch(
                new PacedFreeSpace(
                        new FreeSpace(
                                member.dependencies().disk(), member.options().directory()),
                        member.loop()::logBytesWritten),
                member.options().safeguards().diskSpaceAlarm(),
                member.loop()::logBytesWritten,
                heap,
                pipeline.conditions(),
                pipeline.noSpace(),
                member.meters());
        pipeline.timer().every(SpaceWatch.INTERVAL_MILLIS, () -> {
            // A member that catches up is not ready, and its queues are at their fullest.
            MemoryShare.setStateBytes(heap == null ? 0 : heap.usedBytes());
            // In a replay the v2 tree is older than the keys, so their sum is a size that the state never had.
            if (ready.getAsBoolean()) {
                space.run();
                MemoryBudget.PROCESS.setSpareHeapBytes(heap == null ? 0 : heap.spareBytes());
            }
        });
        OrphanedAlarms orphaned =
                new OrphanedAlarms(member.alarms(), member.membership(), pipeline.conditions(), pipeline.noSpace());
        pipeline.timer().every(OrphanedAlarms.INTERVAL_MILLIS, () -> {
            if (ready.getAsBoolean()) {
                orphaned.run();
            }
        });
    }

    /** Wraps the applier so that {@link LogReads} can report when entries were applied. */
    public Applier recordApplyTimes(Applier applier) {
        return applyTimes.recording(applier, member.clock());
    }

    public MaintenanceService service() {
        return service;
    }

    public HashKvHandler peerHandler() {
        return peerHandler;
    }
}
