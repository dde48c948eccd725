package dev.quoin.server.providers;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.wal.LogContent;
import dev.quoin.api.wal.SalvagedLog;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.api.wal.WriteAheadLogs;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Passes all calls on to the provider of the WAL, and notes how the log that it has opened last ends. */
final class WatchedLogs implements WriteAheadLogs {
    private static final Entry NO_ENTRY = Entry.empty(0, 0);

    private final WriteAheadLogs logs;
    private volatile Entry last = NO_ENTRY;
    private volatile HardState hardState = HardState.EMPTY;

    WatchedLogs(WriteAheadLogs logs) {
        this.logs = logs;
    }

    Holdings.Log end() {
        Entry entry = last;
        HardState state = hardState;
        return new Holdings.Log(entry.index(), entry.term(), Holdings.Log.checksum(entry), state.term(), state.vote());
    }

    @Override
    public WriteAheadLog create(Path directory, byte[] metadata) throws IOException {
        return new Watched(logs.create(directory, metadata));
    }

    @Override
    public WriteAheadLog open(Path directory, SnapshotMark from) throws IOException {
        last = NO_ENTRY;
        return new Watched(logs.open(directory, from));
    }

    @Override
    public boolean exists(Path directory) throws IOException {
        return logs.exists(directory);
    }

    @Override
    public void checkUnused(Path directory) throws IOException {
        logs.checkUnused(directory);
    }

    @Override
    public Closeable lock(Path directory) throws IOException {
        return logs.lock(directory);
    }

    @Override
    public List<SnapshotMark> marks(Path directory) throws IOException {
        return logs.marks(directory);
    }

    @Override
    public Optional<SnapshotMark> newestMark(Path directory) throws IOException {
        return logs.newestMark(directory);
    }

    @Override
    public SalvagedLog salvage(Path directory, SnapshotMark from) throws IOException {
        return logs.salvage(directory, from);
    }

    @Override
    public void beginAnew(Path directory, SnapshotMark from, SnapshotMark snapshot) throws IOException {
        logs.beginAnew(directory, from, snapshot);
    }

    @Override
    public void beginBehind(Path directory, SnapshotMark from, SnapshotMark snapshot) throws IOException {
        logs.beginBehind(directory, from, snapshot);
    }

    private final class Watched implements WriteAheadLog {
        private final WriteAheadLog log;

        Watched(WriteAheadLog log) {
            this.log = log;
        }

        private void note(HardState state, List<Entry> entries) {
            if (!entries.isEmpty()) {
                last = entries.get(entries.size() - 1);
            }
            if (!state.isEmpty()) {
                hardState = state;
            }
        }

        @Override
        public LogContent takeContent() {
            LogContent content = log.takeContent();
            note(content.hardState(), content.entries());
            return content;
        }

        @Override
        public void save(HardState state, List<Entry> entries) throws IOException {
            log.save(state, entries);
            note(state, entries);
        }

        @Override
        public void sync() throws IOException {
            log.sync();
        }

        @Override
        public void saveMark(SnapshotMark mark) throws IOException {
            log.saveMark(mark);
        }

        @Override
        public void release(long index) throws IOException {
            log.release(index);
        }

        @Override
        public int purge(int keep) throws IOException {
            return log.purge(keep);
        }

        @Override
        public long bytesWritten() {
            return log.bytesWritten();
        }

        @Override
        public void leaveOpen(List<Entry> newest) throws IOException {
            log.leaveOpen(newest);
        }

        @Override
        public void close() throws IOException {
            log.close();
        }
    }
}
