package com.example.slowwal;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.wal.*;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Logs each write of the WAL that is slower than all before it. */
@Component(property = "service.ranking:Integer=100")
public final class TimedLogs implements WriteAheadLogs {
    private static final System.Logger LOG = System.getLogger(TimedLogs.class.getName());

    @Reference
    WriteAheadLogs next;

    public WriteAheadLog create(Path dir, byte[] data) throws IOException { return new Timed(next.create(dir, data)); }
    public WriteAheadLog open(Path dir, SnapshotMark from) throws IOException { return new Timed(next.open(dir, from)); }
    public boolean exists(Path dir) throws IOException { return next.exists(dir); }
    public void checkUnused(Path dir) throws IOException { next.checkUnused(dir); }
    public Closeable lock(Path dir) throws IOException { return next.lock(dir); }
    public List<SnapshotMark> marks(Path dir) throws IOException { return next.marks(dir); }
    public Optional<SnapshotMark> newestMark(Path dir) throws IOException { return next.newestMark(dir); }
    public SalvagedLog salvage(Path dir, SnapshotMark from) throws IOException { return next.salvage(dir, from); }
    public void beginAnew(Path dir, SnapshotMark from, SnapshotMark to) throws IOException { next.beginAnew(dir, from, to); }
    public void beginBehind(Path dir, SnapshotMark from, SnapshotMark to) throws IOException { next.beginBehind(dir, from, to); }

    private static final class Timed implements WriteAheadLog {
        private final WriteAheadLog log;
        private long slowestMillis = -1;

        Timed(WriteAheadLog log) { this.log = log; }

        public void save(HardState state, List<Entry> entries) throws IOException {
            long start = System.nanoTime();
            log.save(state, entries);
            long millis = (System.nanoTime() - start) / 1_000_000;
            if (millis > slowestMillis) {
                slowestMillis = millis;
                LOG.log(System.Logger.Level.WARNING, "the slowest write of the WAL so far took " + millis + " ms");
            }
        }

        public LogContent takeContent() { return log.takeContent(); }
        public void sync() throws IOException { log.sync(); }
        public void saveMark(SnapshotMark mark) throws IOException { log.saveMark(mark); }
        public void release(long index) throws IOException { log.release(index); }
        public int purge(int keep) throws IOException { return log.purge(keep); }
        public long bytesWritten() { return log.bytesWritten(); }
        public void leaveOpen(List<Entry> newest) throws IOException { log.leaveOpen(newest); }
        public void close() throws IOException { log.close(); }
    }
}
