package dev.quoin.wal;

import dev.quoin.api.env.Clock;
import dev.quoin.api.env.Disk;
import dev.quoin.api.log.LogReader;
import dev.quoin.api.log.LogReaders;
import dev.quoin.api.metrics.Meters;
import dev.quoin.api.metrics.RelayedMeters;
import dev.quoin.api.providers.LogSegments;
import dev.quoin.api.wal.SalvagedLog;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.api.wal.WriteAheadLogs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;

/** Write-ahead logs in etcd's format. Immediate, because it keeps a log open while no member uses the service. */
@Component(immediate = true)
public final class SegmentedLogs implements WriteAheadLogs, LogReaders, LogSegments {

    private final RelayedMeters relay = new RelayedMeters();
    private final WalContext context;

    /** By directory, the limits of the calls of {@link #openStreaming} that are under way. */
    private final Map<Path, Long> streaming = new ConcurrentHashMap<>();

    /** Wires; nothing is opened here. */
    @Activate
    public SegmentedLogs(@Reference Disk disk, @Reference Clock clock) {
        // A log that prepares a segment ends this thread before its own close returns.
        this(disk, clock, work -> new Thread(work, "wal-prepare").start(), WalContext.SEGMENT_BYTES);
    }

    /** For a simulation: its executor prepares the next segment at once, and segments are short, but a multiple of 8 bytes. */
    public SegmentedLogs(Disk disk, Clock clock, Executor executor, long segmentBytes) {
        context = new WalContext(disk, clock, new SyncMeter(relay), executor, segmentBytes, new RetainedLog());
    }

    /** Metrics come and go without disturbing the logs. */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY)
    void bindMeters(Meters meters) {
        relay.bind(meters);
    }

    void unbindMeters(Meters meters) {
        relay.unbind(meters);
    }

    @Deactivate
    void close() throws IOException {
        context.retained().close();
    }

    @Override
    public boolean exists(Path directory) throws IOException {
        return new LogDirectory(context, directory).holdsLog();
    }

    @Override
    public void checkUnused(Path directory) throws IOException {
        lock(directory).close();
    }

    @Override
    public Closeable lock(Path directory) throws IOException {
        return new LogDirectory(context, directory).lock();
    }

    @Override
    public WriteAheadLog create(Path directory, byte[] metadata) throws IOException {
        return new LogDirectory(context, directory).create(metadata);
    }

    @Override
    public WriteAheadLog open(Path directory, SnapshotMark from) throws IOException {
        return new LogDirectory(context, directory).open(from, streaming.getOrDefault(directory, Long.MAX_VALUE));
    }

    @Override
    public WriteAheadLog openStreaming(WriteAheadLogs logs, Path directory, SnapshotMark from, long heapBytesMax)
            throws IOException {
        streaming.put(directory, heapBytesMax);
        try {
            return logs.open(directory, from);
        } finally {
            streaming.remove(directory);
        }
    }

    @Override
    public CompletableFuture<Long> cutAtNextSync(Path directory) {
        CompletableFuture<Long> index = new CompletableFuture<>();
        context.cuts().put(directory.toAbsolutePath().normalize(), index);
        return index;
    }

    @Override
    public LogReader reader(Path directory) {
        return new ScanningReader(context.disk(), directory.toAbsolutePath().normalize());
    }

    @Override
    public List<SnapshotMark> marks(Path directory) throws IOException {
        return new LogDirectory(context, directory).marks();
    }

    @Override
    public Optional<SnapshotMark> newestMark(Path directory) throws IOException {
        return new LogDirectory(context, directory).newestMark();
    }

    @Override
    public SalvagedLog salvage(Path directory, SnapshotMark from) throws IOException {
        return new DamagedLog(context, directory).salvage(from);
    }

    @Override
    public void beginAnew(Path directory, SnapshotMark from, SnapshotMark snapshot) throws IOException {
        new DamagedLog(context, directory).beginAnew(from, snapshot);
    }

    @Override
    public void beginBehind(Path directory, SnapshotMark from, SnapshotMark snapshot) throws IOException {
        new DamagedLog(context, directory).beginBehind(from, snapshot);
    }
}
