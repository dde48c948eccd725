package dev.quoin.api.forwarding;

import dev.quoin.api.raft.Entry;
import dev.quoin.api.raft.HardState;
import dev.quoin.api.wal.LogContent;
import dev.quoin.api.wal.SnapshotMark;
import dev.quoin.api.wal.WriteAheadLog;
import java.io.IOException;
import java.util.List;
import org.osgi.annotation.versioning.ConsumerType;

/** A base class for a wrapper of an open {@link WriteAheadLog}. It forwards each call to {@link #delegate()}. */
@ConsumerType
public abstract class ForwardingWriteAheadLog implements WriteAheadLog {

    /** Creates a wrapper. */
    protected ForwardingWriteAheadLog() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract WriteAheadLog delegate();

    @Override
    public LogContent takeContent() {
        return delegate().takeContent();
    }

    @Override
    public void save(HardState hardState, List<Entry> entries) throws IOException {
        delegate().save(hardState, entries);
    }

    @Override
    public void sync() throws IOException {
        delegate().sync();
    }

    @Override
    public void saveMark(SnapshotMark mark) throws IOException {
        delegate().saveMark(mark);
    }

    @Override
    public void release(long index) throws IOException {
        delegate().release(index);
    }

    @Override
    public int purge(int keep) throws IOException {
        return delegate().purge(keep);
    }

    @Override
    public long bytesWritten() {
        return delegate().bytesWritten();
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #takeContent} or {@link #close} and not this method. Then
     * it closes the log, so that the next owner reads the entries as they were stored.
     */
    @Override
    public void leaveOpen(List<Entry> newest) throws IOException {
        if (Overrides.wouldBypass(this, "leaveOpen", "takeContent", "close")) {
            WriteAheadLog.super.leaveOpen(newest);
        } else {
            delegate().leaveOpen(newest);
        }
    }

    @Override
    public void close() throws IOException {
        delegate().close();
    }
}
