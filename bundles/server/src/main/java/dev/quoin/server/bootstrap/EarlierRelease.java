package dev.quoin.server.bootstrap;

import dev.quoin.api.env.Disk;
import dev.quoin.server.config.MarkerFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Up to which entry the log was applied by a release of Quoin that updated v2 directories at cluster version 3.5, where etcd
 * refuses to. Its entries are the same bytes as etcd's, so only the directory can tell. The index is kept in
 * {@code member/snap/upgraded}, where it outlasts the backend, and counts only until a snapshot covers those entries.
 */
public final class EarlierRelease {
    private static final String NAME = "upgraded";

    private final Disk disk;
    private final Path snap;
    private final MarkerFile marker;

    public EarlierRelease(Disk disk, Path snap) {
        this.disk = disk;
        this.snap = snap;
        this.marker = new MarkerFile(disk, snap, NAME);
    }

    /** Its last entry: 0 if it never ran here, and {@link Long#MAX_VALUE} if nothing else has run here since. */
    public long lastEntry() throws IOException {
        Optional<String> line = marker.read();
        if (line.isEmpty()) {
            return hasBackend() && !disk.exists(snap.resolve("db")) ? Long.MAX_VALUE : 0;
        }
        // A damaged file must not keep the member from starting.
        return line.get().matches("\\d{1,18}|" + Long.MAX_VALUE) ? Long.parseLong(line.get()) : 0;
    }

    /** False until this release has started here. */
    boolean isRecorded() throws IOException {
        return marker.read().isPresent();
    }

    /** Whether Quoin has run here, on any engine. */
    boolean hasBackend() {
        return disk.exists(snap.resolve("backend"));
    }

    /** Records {@link #lastEntry}, lowered to an index, and returns it. The first call comes before a backend is opened. */
    long endAt(long index) throws IOException {
        long last = Math.min(lastEntry(), index);
        if (!marker.read().equals(Optional.of(Long.toString(last)))) {
            marker.write(Long.toString(last));
        }
        return last;
    }

    /** For a directory that goes back to etcd. */
    public void forget() throws IOException {
        marker.delete();
    }
}
