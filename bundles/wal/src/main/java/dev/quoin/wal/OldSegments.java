package dev.quoin.wal;

import dev.quoin.api.env.Disk;
import dev.quoin.api.env.DiskFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Deletes the segments that are no longer needed. */
final class OldSegments {

    private OldSegments() {}

    /**
     * Deletes from the oldest on, as long as more than {@code keep} are there and the next one begins below {@code released}. The
     * names decide, not what is open: a log that was opened from its newest mark on may still be needed from an older one.
     */
    static int delete(Disk disk, Path directory, long released, int keep) throws IOException {
        List<SegmentName> names = SegmentName.list(disk, directory);
        int deleted = 0;
        while (names.size() - deleted > keep
                && names.get(deleted + 1).index() < released
                && delete(disk, names.get(deleted).in(directory))) {
            deleted++;
        }
        if (deleted > 0) {
            disk.syncDirectory(directory);
        }
        return deleted;
    }

    /** A segment whose lock another process holds stays. */
    private static boolean delete(Disk disk, Path file) throws IOException {
        try (DiskFile segment = disk.open(file)) {
            if (!segment.tryLock()) {
                return false;
            }
            disk.discard(file);
            return true;
        }
    }
}
