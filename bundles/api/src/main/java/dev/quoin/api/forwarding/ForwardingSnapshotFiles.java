package dev.quoin.api.forwarding;

import dev.quoin.api.env.ByteSource;
import dev.quoin.api.env.StoredBytes;
import dev.quoin.api.raft.Snapshot;
import dev.quoin.api.raft.SnapshotMetadata;
import dev.quoin.api.snapshot.SnapshotFiles;
import dev.quoin.api.snapshot.StoredSnapshot;
import dev.quoin.api.wal.SnapshotMark;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.osgi.annotation.versioning.ConsumerType;

/** A base class for a wrapper of {@link SnapshotFiles}. It forwards each call to {@link #delegate()}. */
@ConsumerType
public abstract class ForwardingSnapshotFiles implements SnapshotFiles {

    /** Creates a wrapper. */
    protected ForwardingSnapshotFiles() {}

    /** Returns the object that calls are forwarded to. It is asked for on each call. */
    protected abstract SnapshotFiles delegate();

    /**
     * Forwards the call, unless the subclass overrides {@link #save(Path, SnapshotMetadata, ByteSource)} and not this
     * method. Then it uses that override.
     */
    @Override
    public void save(Path directory, Snapshot snapshot) throws IOException {
        if (Overrides.wouldBypass(this, "save(Path, Snapshot)", "save(Path, SnapshotMetadata, ByteSource)")) {
            save(directory, snapshot.metadata(), StoredBytes.of(snapshot.data()));
        } else {
            delegate().save(directory, snapshot);
        }
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #save(Path, Snapshot)} and not this method. Then it uses
     * that override, with all data on the heap.
     */
    @Override
    public void save(Path directory, SnapshotMetadata metadata, ByteSource data) throws IOException {
        if (Overrides.wouldBypass(this, "save(Path, SnapshotMetadata, ByteSource)", "save(Path, Snapshot)")) {
            SnapshotFiles.super.save(directory, metadata, data);
        } else {
            delegate().save(directory, metadata, data);
        }
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #newestStored} and not this method. Then it uses that
     * override.
     */
    @Override
    public Optional<Snapshot> newest(Path directory, List<SnapshotMark> marks) throws IOException {
        if (Overrides.wouldBypass(this, "newest", "newestStored")) {
            StoredSnapshot found = newestStored(directory, marks).orElse(null);
            return found == null
                    ? Optional.empty()
                    : Optional.of(new Snapshot(found.metadata(), found.data().toByteArray()));
        }
        return delegate().newest(directory, marks);
    }

    /**
     * Forwards the call, unless the subclass overrides {@link #newest} and not this method. Then it uses that override,
     * with all data on the heap.
     */
    @Override
    public Optional<StoredSnapshot> newestStored(Path directory, List<SnapshotMark> marks) throws IOException {
        if (Overrides.wouldBypass(this, "newestStored", "newest")) {
            return SnapshotFiles.super.newestStored(directory, marks);
        }
        return delegate().newestStored(directory, marks);
    }

    @Override
    public void purge(Path directory, int keep, long keepIndex) throws IOException {
        delegate().purge(directory, keep, keepIndex);
    }
}
