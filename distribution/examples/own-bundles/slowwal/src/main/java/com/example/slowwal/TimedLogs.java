package com.example.slowwal;

import dev.quoin.api.forwarding.ForwardingWriteAheadLog;
import dev.quoin.api.forwarding.ForwardingWriteAheadLogs;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import dev.quoin.api.wal.WriteAheadLogs;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Logs each write of the WAL that is slower than all before it. */
@Component(service = WriteAheadLogs.class, property = "service.ranking:Integer=100")
public final class TimedLogs extends ForwardingWriteAheadLogs {
    private static final System.Logger LOG = System.getLogger(TimedLogs.class.getName());

    @Reference
    WriteAheadLogs next;

    @Override protected WriteAheadLogs delegate() { return next; }
    @Override public WriteAheadLog create(Path dir, byte[] data) throws IOException { return new Timed(super.create(dir, data)); }
    @Override public WriteAheadLog open(Path dir, SnapshotMark from) throws IOException { return new Timed(super.open(dir, from)); }

    private static final class Timed extends ForwardingWriteAheadLog {
        private final WriteAheadLog log;
        private long slowestMillis = -1;

        Timed(WriteAheadLog log) { this.log = log; }

        @Override protected WriteAheadLog delegate() { return log; }

        @Override
        public void save(HardState state, List<Entry> entries) throws IOException {
            long start = System.nanoTime();
            super.save(state, entries);
            long millis = (System.nanoTime() - start) / 1_000_000;
            if (millis > slowestMillis) {
                slowestMillis = millis;
                LOG.log(System.Logger.Level.WARNING, "the slowest write of the WAL so far took " + millis + " ms");
            }
        }
    }
}
