package dev.quoin.archiver.follow;

import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveFile.Kind;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.DamagedFileException;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.RefusedException;
import dev.quoin.archiver.store.Segments;
import dev.quoin.rpc.archive.LogPoint;
import dev.quoin.rpc.archive.LogSegment;
import dev.quoin.rpc.archive.ReadLogRequest;
import dev.quoin.rpc.archive.ReadLogResponse;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** An archiver's place in the log, and one step from it. Every step can be repeated after a failure. One thread. */
final class Follower {

    private static final long FLUSH_NANOS = Duration.ofSeconds(2).toNanos();

    private static final long CHECK_NANOS = Duration.ofSeconds(10).toNanos();

    /** A batch below this size is not followed by another request at once. */
    private static final int BUSY_BYTES = 256 << 10;

    private final ArchiveStore store;
    private final LogSource source;
    private final Bases bases;
    private final Hashes hashes;
    private final Consumer<String> log;
    private final Owner owner;
    private SegmentWriter segments;

    /** The stored log has no hole after this entry. */
    private long start;

    private LogPoint received;
    private long receivedUntil;
    private long storedUntil;
    private long keptFrom;
    private long flushAt = System.nanoTime();
    private long checkAt = System.nanoTime() + CHECK_NANOS;

    /** The index that the stored log must reach for the hash that was answered; 0 while there is none. */
    private long hashIndex;

    private long gaps;
    private String endpoint = "";

    /** Finds where the archive ends, or begins one. */
    Follower(ArchiveStore store, LogSource source, Bases bases, Consumer<String> log) throws IOException {
        this.store = store;
        this.source = source;
        this.bases = bases;
        this.log = log;
        Catalog catalog = Catalog.read(store);
        Manifest manifest = catalog.manifest().orElse(null);
        Point end = catalog.end();
        if (!catalog.foreign().isEmpty()) {
            log.accept("ignoring " + catalog.foreign().size() + " files of another archive, such as "
                    + catalog.foreign().get(0).name());
        }
        if (manifest == null && end.index() > 0) {
            throw new RefusedException("the archive has lost its " + Manifest.NAME
                    + "; it can be restored, but not continued: use a new directory");
        }
        ReadLogResponse now = position();
        owner = manifest == null
                ? new Owner(Manifest.newArchive(), now.getHeader().getClusterId())
                : new Owner(manifest.archive(), Long.parseUnsignedLong(manifest.clusterId(), 16));
        keptFrom = manifest == null ? 0 : manifest.keptFrom();
        requireCluster(now);
        hashes = new Hashes(manifest == null ? null : manifest.hash());
        if (manifest == null || end.index() == 0) {
            received = now.getBatch().getLast();
            start = received.getIndex();
            segments = new SegmentWriter(
                    store, owner, new Point(start, now.getBatch().getRevision(), 0));
            writeManifest();
            return;
        }
        start = Math.max(end.index(), manifest.index());
        received = manifest.index() == start
                ? manifest.last()
                : LogPoint.newBuilder().setIndex(start).build();
        segments = new SegmentWriter(store, owner, new Point(start, end.revision(), end.time()));
        storedUntil = manifest.completeUntil();
        resume(catalog);
    }

    /** Goes on from the newest base, unless a file after it is lost. */
    private void resume(Catalog catalog) throws IOException {
        Optional<ArchiveFile> last = catalog.segmentWith(start);
        try {
            if (last.isPresent()) {
                LogSegment segment = Segments.read(store, last.get());
                received = segment.getBatches(segment.getBatchesCount() - 1).getLast();
            }
        } catch (DamagedFileException e) {
            log.accept(String.valueOf(e.getMessage()));
            return;
        }
        for (Catalog.Span span : catalog.spans()) {
            if (span.end().index() == start) {
                bases.resume(span.bases().get(span.bases().size() - 1));
            } else if (span.damaged()) {
                log.accept(span.hole());
            }
        }
    }

    private ReadLogResponse position() throws IOException {
        ReadLogResponse now = source.read(ReadLogRequest.getDefaultInstance());
        if (now.getState() != ReadLogResponse.State.CONTINUES) {
            throw new IOException(source.endpoint() + " is catching up");
        }
        return now;
    }

    private void requireCluster(ReadLogResponse response) throws RefusedException {
        if (response.getHeader().getClusterId() != owner.clusterId()) {
            throw new RefusedException("the archive is of cluster " + Long.toHexString(owner.clusterId()) + ", but "
                    + source.endpoint() + " is in cluster "
                    + Long.toHexString(response.getHeader().getClusterId())
                    + "; give each cluster a directory of its own, also a restored one");
        }
    }

    /** Returns whether there is more to read at once. */
    boolean advance() throws IOException, InterruptedException {
        if (segments.full() || System.nanoTime() - flushAt >= 0) {
            flushAndPrune();
            checkIfDue();
        }
        boolean hashed = hashes.answered();
        ReadLogResponse response = source.read(ReadLogRequest.newBuilder()
                .setAfter(received)
                .setStoredUntil(bases.newest() == null ? 0 : stored().time())
                .build());
        requireCluster(response);
        if (response.getState() == ReadLogResponse.State.DIVERGED
                || response.getHeader().getRevision() < segments.stored().revision()) {
            throw new RefusedException("the log of " + source.endpoint()
                    + " does not continue the archive, which ends at entry " + received.getIndex()
                    + ": the cluster was restored or created again; give it a new directory");
        }
        if (!source.endpoint().equals(endpoint)) {
            endpoint = source.endpoint();
            log.accept("following cluster " + Long.toHexString(owner.clusterId()) + " at " + endpoint + " after entry "
                    + received.getIndex());
        }
        if (response.getState() != ReadLogResponse.State.CONTINUES) {
            skipGap();
            return true;
        }
        segments.add(response.getBatch());
        received = response.getBatch().getLast();
        if (response.getCompleteUntil() > 0) {
            receivedUntil = response.getCompleteUntil();
        }
        if (hashed && hashIndex == 0 && response.getCompleteUntil() > 0) {
            hashIndex = response.getAppliedIndex();
        }
        Point end = stored();
        bases.advance(source.member(), owner, start, end);
        ArchiveFile base = bases.newest();
        if (base != null) {
            hashes.askIfDue(source.member(), base, segments.stored().revision());
        }

        return received.getIndex() < response.getAppliedIndex()
                || response.getBatch().getSerializedSize() >= BUSY_BYTES;
    }

    /** The manifest first, so that a base that has expired never looks lost. */
    private void flushAndPrune() throws IOException {
        OptionalLong expiry = bases.expiryIfDue(stored().time());
        ArchiveFile base = bases.newest();
        if (base != null) {
            keptFrom = Math.max(keptFrom == 0 ? base.time() : keptFrom, expiry.orElse(0));
        }
        flush();
        expiry.ifPresent(bases::prune);
    }

    /** Requests a new base if the newest one, or a segment after it, has been deleted. */
    private void checkIfDue() throws IOException {
        ArchiveFile base = bases.newest();
        if (base == null || System.nanoTime() - checkAt < 0) {
            return;
        }
        checkAt = System.nanoTime() + CHECK_NANOS;
        Optional<Catalog.Span> span = Catalog.read(store).spans().stream()
                .filter(any -> any.bases().contains(base))
                .findAny();
        if (span.isEmpty() || span.get().damaged()) {
            log.accept(span.map(Catalog.Span::hole).orElse(base.name() + " is missing")
                    + "; going on from a new base snapshot");
            start = received.getIndex();
            bases.newest(null);
            hashes.reset();
            hashIndex = 0;
        }
    }

    private void skipGap() throws IOException {
        flush();
        ReadLogResponse now = position();
        requireCluster(now);
        LogPoint next = now.getBatch().getLast();
        if (next.getIndex() <= received.getIndex()) {
            throw new IOException(source.endpoint() + " is catching up");
        }
        ArchiveFile gap = new ArchiveFile(
                Kind.GAP,
                received.getIndex() + 1,
                next.getIndex(),
                now.getBatch().getRevision(),
                now.getCompleteUntil(),
                owner.archive());
        store.put(gap.name(), InputStream.nullInputStream(), 0);
        log.accept("gap: the cluster no longer has entries " + gap.first() + " to " + gap.last()
                + "; going on from a new base snapshot");
        gaps++;
        received = next;
        start = next.getIndex();
        segments = new SegmentWriter(store, owner, segments.stored().max(gap.end()));
        bases.newest(null);
        hashes.reset();
        hashIndex = 0;
        writeManifest();
    }

    /** Stores all that was read. */
    void flush() throws IOException {
        segments.flush();
        if (hashIndex != 0) {
            hashes.accept();
            hashIndex = 0;
        }
        writeManifest();
        flushAt = System.nanoTime() + FLUSH_NANOS;
    }

    private void writeManifest() throws IOException {
        long until = receivedUntil > 0 ? receivedUntil : storedUntil;
        Manifest.of(owner.archive(), owner.clusterId(), received, until, keptFrom, hashes.recorded())
                .write(store);
        storedUntil = until;
    }

    /** The end of the stored log. A member whose clock is or was ahead must neither expire the history nor hide the lag. */
    Point stored() {
        Point end = segments.stored();
        long now = System.currentTimeMillis();
        long time = end.time() > now ? storedUntil : Math.max(end.time(), storedUntil);
        return new Point(end.index(), end.revision(), Math.min(time, now));
    }

    long gaps() {
        return gaps;
    }
}
