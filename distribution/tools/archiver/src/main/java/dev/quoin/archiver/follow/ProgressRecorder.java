package dev.quoin.archiver.follow;

import dev.quoin.api.env.Clock;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.ClockError;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.Position;
import dev.quoin.archiver.store.Timeline;
import dev.quoin.rpc.archive.LogPoint;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Records in the manifest how far the stored log reaches. Only the spool's thread writes, and any thread may read. */
final class ProgressRecorder {
    /** Each manifest in a bucket is a new file, so progress that the segments' names also show is recorded this seldom. */
    private static final long BUCKET_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private final ManifestWriter manifest;
    private final long retention;
    private final Clock clock;
    private long writtenAt;
    private volatile Stored stored = new Stored(0, new Point(0, 0, 0), 0);

    /**
     * The end of the stored log.
     *
     * @param until no later entry was committed before this time
     */
    record Stored(int timeline, Point end, long until) {}

    /**
     * What the archiver knew when it passed a segment to the spool.
     *
     * @param following whether it goes on reading the log
     */
    record Progress(
            Stored reach,
            LogPoint last,
            Timeline.@Nullable Request request,
            Timeline.@Nullable Hash hash,
            @Nullable ArchiveFile base,
            String keyId,
            List<ClockError> clockErrors,
            boolean following) {}

    ProgressRecorder(ManifestWriter manifest, long retention, Clock clock) {
        this.manifest = manifest;
        this.retention = retention;
        this.clock = clock;
        writtenAt = clock.nanos();
    }

    /** Starts from the log of an earlier run. */
    void resume(Stored found) {
        stored = found;
    }

    /** Records progress whose segments are stored. If it is urgent, a bucket's manifest does not wait for the interval. */
    void write(ArchiveStore store, Progress point, boolean urgent) throws IOException {
        Manifest before = manifest.get();
        boolean quiet = store.isBucket() && point.following();
        long until = point.reach().until();
        Manifest after = apply(before, point, quiet ? before.current().completeUntil() : until, quiet);
        boolean canWait = quiet
                && !urgent
                && clock.nanos() - writtenAt < BUCKET_INTERVAL_NANOS
                && hashedBase(after) == hashedBase(before)
                && after.with(before.current()).equals(before);
        if (!canWait && !after.equals(before)) {
            manifest.write(store, current -> apply(current, point, until, quiet));
            writtenAt = clock.nanos();
        }
        stored = point.reach();
    }

    private static long hashedBase(Manifest manifest) {
        Timeline.Hash hash = manifest.current().hash();
        return hash == null ? -1 : hash.base();
    }

    private Manifest apply(Manifest before, Progress point, long until, boolean quiet) {
        ArchiveFile base = point.base();
        Timeline timeline = before.timeline(point.reach().timeline()).orElseThrow();
        return (before.hadBase() || base == null ? before : before.withOldest(base.position()))
                .with(timeline.reaching(point.last(), point.request(), until, point.hash()))
                .withWriter(before.writer().with(point.keyId(), quiet))
                .withRetention(retention)
                .withClockErrors(point.clockErrors());
    }

    /** Returns the end of the stored log. Its timeline is 0 until a new archive has a manifest. */
    Position position() {
        Stored now = stored;
        return new Position(now.timeline(), now.end().index());
    }

    /** Returns the state at the end of the stored log. A member whose clock is or was ahead must not hide the lag. */
    Point point() {
        Stored reach = stored;
        Point end = reach.end();
        long now = clock.wallMillis();
        long time = end.time() > now ? reach.until() : Math.max(end.time(), reach.until());
        return new Point(end.index(), end.revision(), Math.min(time, now));
    }
}
