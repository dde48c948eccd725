package dev.quoin.server;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.server.Caller;
import dev.quoin.server.apply.HeapLimit;
import dev.quoin.server.concurrent.MemberExecutors.Timer;
import dev.quoin.server.concurrent.TaskFailures;
import dev.quoin.server.config.FreeSpace;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.integrity.Integrity;
import dev.quoin.server.service.kv.AutoCompaction;
import dev.quoin.server.service.kv.Compactor;
import dev.quoin.server.service.lease.LeaseExpiry;
import dev.quoin.server.service.maintenance.OrphanedAlarms;
import dev.quoin.server.service.maintenance.SpaceWatch;
import dev.quoin.server.service.v2.V2Expiry;
import org.jspecify.annotations.Nullable;

/** Schedules a member's periodic tasks. */
final class BackgroundTasks implements AutoCloseable {

    private static final long SWEEP_MILLIS = 100;
    private static final long PURGE_MILLIS = 30_000;
    private static final long KEY_RELOAD_MILLIS = 1_000;
    private static final long VERSION_MILLIS = 4_000;
    private static final long STORE_CHECK_MILLIS = 1_000;

    private final MemberOptions options;
    private final MemberDependencies dependencies;
    private final ReplicatedState state;
    private final Consensus consensus;
    private final RequestPath requests;
    private final Timer ticker;
    private final AutoCompaction autoCompaction;
    private final TaskFailures failures = new TaskFailures();

    BackgroundTasks(
            MemberOptions options,
            MemberDependencies dependencies,
            ReplicatedState state,
            Consensus consensus,
            RequestPath requests) {
        this.options = options;
        this.dependencies = dependencies;
        this.state = state;
        this.consensus = consensus;
        this.requests = requests;
        this.ticker = requests.ticker;
        this.autoCompaction = new AutoCompaction(
                ticker,
                retention -> new Compactor(
                        retention,
                        consensus.loop(),
                        () -> state.keyValues().revision(),
                        requests.proposals,
                        dependencies.clock()));
    }

    void start(MemberEvents events, Integrity integrity, @Nullable HeapLimit heap) {
        essential("raft ticks", options.raft().heartbeatMillis(), consensus.loop()::tick);
        essential("proposal time-outs", SWEEP_MILLIS, requests.proposals::expire);
        essential("read indexes", SWEEP_MILLIS, requests.reads::poll);
        essential("lease renewals", SWEEP_MILLIS, requests.renewalQueue::poll);
        essential(
                "lease expiry",
                LeaseExpiry.INTERVAL_MILLIS,
                new LeaseExpiry(
                        () -> state.keyValues().lessor(),
                        requests.primacy,
                        requests.proposals,
                        requests.reads,
                        requests.leaseCheckpoints,
                        () -> requests.guard.revocationEntry(Caller.LOCAL),
                        dependencies.meters()));
        essential(
                "v2 expiry",
                V2Expiry.INTERVAL_MILLIS,
                new V2Expiry(state::tree, consensus.loop(), requests.proposals, dependencies.clock()));
        ticker.every(PURGE_MILLIS, consensus.snapshots()::purgeSoon);
        if (state.authorizer().store().signsTokens()) {
            ticker.every(KEY_RELOAD_MILLIS, requests.filter::reloadKeys);
        } else {
            ticker.every(SWEEP_MILLIS, requests.auth::pollPeers);
        }
        ticker.every(SWEEP_MILLIS, requests.protocols::pollConnected);
        ticker.every(VERSION_MILLIS, events::monitorVersion);
        integrity.start(ticker);
        SpaceWatch space = new SpaceWatch(
                new FreeSpace(dependencies.disk(), options.directory()),
                options.safeguards().diskSpaceAlarm(),
                consensus.loop()::logBytesWritten,
                heap,
                requests.conditions,
                requests.noSpace,
                dependencies.meters());
        ticker.every(SpaceWatch.INTERVAL_MILLIS, () -> {
            // In a replay the v2 tree is older than the keys, so their sum is a size that the state never had.
            if (events.ready()) {
                space.run();
            }
        });
        OrphanedAlarms orphaned =
                new OrphanedAlarms(state.alarms(), state.membership(), requests.conditions, requests.noSpace);
        ticker.every(OrphanedAlarms.INTERVAL_MILLIS, () -> {
            if (events.ready()) {
                orphaned.run();
            }
        });
        ticker.every(STORE_CHECK_MILLIS, () -> stopIfStoreFailed(events));
        compact(options.compaction());
    }

    /** Schedules a task without which the member cannot serve correctly: while it keeps failing, so does {@code /readyz}. */
    private void essential(String name, long millis, Runnable task) {
        ticker.every(millis, failures.tracked(name, task));
    }

    /** See {@link TaskFailures#failing}. */
    String failing() {
        return failures.failing();
    }

    /** The next write would stop the member too, but an idle member would stay ready until then. */
    private void stopIfStoreFailed(MemberEvents events) {
        BackendException failure = state.store().failure();
        if (failure != null) {
            events.fatal("the storage engine has failed", failure);
        }
    }

    /** Applies new settings for automatic compaction. */
    void compact(MemberOptions.Compaction compaction) {
        autoCompaction.configure(compaction.mode(), compaction.retention());
    }

    @Override
    public void close() {
        ticker.close();
    }
}
