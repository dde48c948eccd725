package dev.quoin.server;

import dev.quoin.api.backend.ActiveBackend;
import dev.quoin.api.env.Disk;
import dev.quoin.common.errors.SafeCaller;
import dev.quoin.env.SystemClock;
import dev.quoin.env.fixture.RecordingMeters;
import dev.quoin.mvcc.SmallStores;
import dev.quoin.raft.RaftCores;
import dev.quoin.server.bootstrap.BootException;
import dev.quoin.server.bootstrap.Booted;
import dev.quoin.server.bootstrap.Bootstrap;
import dev.quoin.server.bootstrap.Takeover;
import dev.quoin.server.config.MemberDependencies;
import dev.quoin.server.config.MemberOptions;
import dev.quoin.server.snapshot.Checkpoints;
import dev.quoin.snapshot.BboltImages;
import dev.quoin.snapshot.DurableSnapshotFiles;
import dev.quoin.v2store.ReplicatedTrees;
import dev.quoin.wal.SegmentedLogs;
import java.io.IOException;
import java.util.Map;
import java.util.Random;

/** What a member that is alone would start from. */
record OpenedDirectory(Booted booted) implements AutoCloseable {

    static final long SEGMENT_BYTES = 64 << 10;

    static OpenedDirectory open(Disk disk, ActiveBackend backend, Map<String, Object> settings)
            throws IOException, BootException {
        SystemClock clock = new SystemClock();
        MemberOptions options = Flags.options(settings);
        MemberDependencies dependencies = new MemberDependencies(
                new RaftCores(),
                new SegmentedLogs(disk, clock, Runnable::run, SEGMENT_BYTES),
                new DurableSnapshotFiles(disk, clock),
                new BboltImages(disk),
                backend,
                SmallStores.on(clock),
                new ReplicatedTrees(clock),
                disk,
                clock,
                new RecordingMeters(),
                null,
                null,
                new Random(0),
                null);
        Checkpoints checkpoints = new Checkpoints(options.directory(), disk, dependencies.images());
        Booted booted = new Bootstrap(options, dependencies, checkpoints, () -> false).boot(null);
        return SafeCaller.closeOnFailure(booted, () -> {
            new Takeover(options.directory(), dependencies, checkpoints, booted.snapshot())
                    .complete(booted.store(), booted.tree());
            return new OpenedDirectory(booted);
        });
    }

    @Override
    public void close() throws IOException {
        booted.close();
    }
}
