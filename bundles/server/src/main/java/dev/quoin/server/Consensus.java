package dev.quoin.server;

import dev.quoin.api.log.LogReaders;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.Raft;
import dev.quoin.api.raft.RaftConfig;
import dev.quoin.server.bootstrap.Booted;
import dev.quoin.server.config.LevelSettings;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.SnapshotSettings;
import dev.quoin.server.raft.ApplyLoop;
import dev.quoin.server.raft.CommittedLog;
import dev.quoin.server.raft.DiskStall;
import dev.quoin.server.raft.LogReplay;
import dev.quoin.server.raft.LogWriter;
import dev.quoin.server.raft.RaftLoop;
import dev.quoin.server.raft.WalSource;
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
        CommittedLog committed =
                new CommittedLog(booted.snapshot(), settings.options().raft().catchUpEntries(), dependencies.clock());
        LogReplay replay = new LogReplay(
                booted.snapshot(), booted.entries(), booted.hardState().commit(), committed);
        LogReaders readers = dependencies.logReaders();
        WalSource source = new WalSource(
                committed,
                readers == null
                        ? null
                        : readers.reader(settings.options().directory().wal()),
                dependencies.executors());
        SnapshotTaker snapshots = new SnapshotTaker(
                snapshotSettings,
                dependencies,
                state::store,
                state::tree,
                state::keyValues,
                checkpoints,
                log,
                source,
                booted.snapshot(),
                booted.entries().stream().mapToLong(Entry::size).sum(),
                booted.hardState().commit(),
                failed);
        AtomicBoolean fenced = new AtomicBoolean();
        source.offer(() -> fenced.get() ? null : snapshots.current());
        RaftConfig config = settings.raft(booted.memberId(), dependencies.random());
        Raft raft = booted.isNewCluster()
                ? dependencies.rafts().bootstrap(config, booted.initialPeers(), source)
                : dependencies
                        .rafts()
                        .start(config, replay.raftStart(booted.hardState(), booted.acknowledged(), source), source);
        RaftLoop loop = new RaftLoop(
                raft,
                settings.loop(booted.memberId()),
                log,
                new ApplyLoop(dependencies.executors()),
                source,
                peers.raftTransport(),
                dependencies.executors());
        loop.replayFirst(replay);
        return new Consensus(loop, snapshots, stall, fenced);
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
