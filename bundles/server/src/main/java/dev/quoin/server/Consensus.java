package dev.quoin.server;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftConfig;
import dev.quoin.api.raft.RaftStart;
import dev.quoin.api.raft.Rafts;
import dev.quoin.api.raft.SnapshotSource;
import dev.quoin.server.bootstrap.Booted;
import dev.quoin.server.config.LevelSettings;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.SnapshotSettings;
import dev.quoin.server.raft.ApplyLoop;
import dev.quoin.server.raft.DiskStall;
import dev.quoin.server.raft.LogWriter;
import dev.quoin.server.raft.RaftLoop;
import dev.quoin.server.snapshot.Checkpoints;
import dev.quoin.server.snapshot.SnapshotTaker;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A member's Raft loop, with its log writer and the snapshots that truncate the log. */
record Consensus(RaftLoop loop, SnapshotTaker snapshots, DiskStall stall, AtomicBoolean fenced) {

    private static final Logger LOG = LoggerFactory.getLogger(Consensus.class);

    /** @param failed called when a snapshot cannot be made durable */
    static Consensus open(
            LevelSettings settings,
            MemberDependencies dependencies,
            Booted booted,
            ReplicatedState state,
            Checkpoints checkpoints,
            PeerPath peers,
            Consumer<Throwable> failed)
            throws IOException {
        Path directory = settings.options().directory().snap();
        SnapshotSettings snapshotSettings = settings.snapshots();
        DiskStall stall = new DiskStall(dependencies.clock(), settings.stallMillis());
        LogWriter log = new LogWriter(
                booted.log(),
                snapshot -> dependencies
                        .snapshots()
                        .save(directory, snapshot.metadata(), peers.trees().of(snapshot)),
                stall,
                snapshotSettings.markWithConfState(),
                dependencies.executors());
        SnapshotTaker snapshots = new SnapshotTaker(
                snapshotSettings,
                dependencies,
                state::store,
                state::tree,
                state::keyValues,
                checkpoints,
                log,
                booted.snapshot(),
                booted.entries().stream().mapToLong(Entry::size).sum(),
                booted.hardState().commit(),
                peers.sender()::keepsLog,
                failed);
        AtomicBoolean fenced = new AtomicBoolean();
        SnapshotSource offered = () -> fenced.get() ? null : snapshots.latest();
        Raft raft =
                raft(settings.raft(booted.memberId(), dependencies.random()), dependencies.rafts(), booted, offered);
        RaftLoop loop = new RaftLoop(
                raft,
                settings.loop(booted.memberId()),
                log,
                new ApplyLoop(dependencies.executors()),
                peers.raftTransport(),
                dependencies.executors());
        state.current().checkpointBy(watcher -> snapshots.checkpoint(loop, watcher));
        return new Consensus(loop, snapshots, stall, fenced);
    }

    private static Raft raft(RaftConfig config, Rafts rafts, Booted booted, SnapshotSource snapshots) {
        if (booted.isNewCluster()) {
            return rafts.bootstrap(config, booted.initialPeers(), snapshots);
        }
        RaftStart start = new RaftStart(
                booted.hardState(),
                booted.snapshot(),
                booted.entries(),
                booted.snapshot().index(),
                booted.acknowledged());
        return rafts.start(config, start, snapshots);
    }

    /** Makes a member with corrupt data avoid leadership, and send no snapshot if it has to lead. */
    void fence() {
        fenced.set(true);
        loop.standBack();
    }

    /** Elects this member at once if it is the only voter. */
    void campaignIfAlone() {
        loop.electWhenAlone();
    }

    /**
     * Stops the executors, and closes the log unless {@code another} is set.
     *
     * @param another whether another member of this process follows
     * @return whether all executors have stopped without a failure
     */
    boolean closeExecutors(boolean another) {
        try {
            return loop.close(another);
        } catch (IOException | RuntimeException e) {
            LOG.atError().setCause(e).log("failed to close the log");
            return false;
        }
    }
}
