package dev.quoin.archiver.follow;

import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.Timeline;

/** The archive and timeline that new files belong to, and their cluster. */
record Owner(String archive, int timeline, long clusterId) {

    static Owner of(String archive, Timeline timeline) {
        return new Owner(archive, timeline.number(), Long.parseUnsignedLong(timeline.clusterId(), 16));
    }

    /** A segment or a gap. */
    ArchiveFile file(ArchiveFile.Kind kind, long first, Point end) {
        return new ArchiveFile(kind, first, end.index(), end.revision(), end.time(), 0, timeline, archive);
    }
}
