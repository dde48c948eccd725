package dev.quoin.archiver.replay;

import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.env.Disk;
import dev.quoin.api.snapshot.DamagedImageException;
import dev.quoin.archiver.encryption.PrivateKeys;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.Catalog.Span;
import dev.quoin.archiver.store.DamagedFileException;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.MissingDataException;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.Position;
import dev.quoin.archiver.store.RefusedException;
import dev.quoin.archiver.store.Segments;
import dev.quoin.archiver.store.Snapshots;
import dev.quoin.archiver.store.Steps;
import dev.quoin.archiver.store.TemporaryDisk;
import dev.quoin.archiver.store.Timeline;
import dev.quoin.env.LocalDisk;
import dev.quoin.rpc.archive.LogBatch;
import dev.quoin.rpc.archive.LogEntry;
import dev.quoin.rpc.archive.LogSegment;
import dev.quoin.rpc.etcdserverpb.InternalRaftRequest;
import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;

/** Rebuilds points of an archive, which an archiver may be writing to. One thread, and one {@link Replica} at a time. */
public final class Restorer {

    private final ArchiveStore store;
    private final PrivateKeys keys;

    private final Scratch scratch;
    private final Steps steps;
    private Catalog catalog;

    /** The time of the entry before which the last replay has stopped, or of the end that it has reached. */
    private long nextTime;

    /** Sees each entry after it was applied. */
    @FunctionalInterface
    public interface Observer {
        /** Also called for the base, with an empty request. {@code wrote} is whether the entry made a revision. */
        void applied(Replica replica, InternalRaftRequest request, boolean wrote) throws IOException;
    }

    /** For an archive that is not encrypted. */
    public Restorer(ArchiveStore store, Scratch scratch, Steps steps) throws IOException {
        this(store, PrivateKeys.NONE, scratch, steps);
    }

    public Restorer(ArchiveStore store, PrivateKeys keys, Scratch scratch, Steps steps) throws IOException {

        this.store = store;
        this.keys = keys;

        this.scratch = scratch;
        this.steps = steps;
        this.catalog = catalog(store, steps);
    }

    /** Refuses an archive from which nothing can be restored. */
    public static Catalog catalog(ArchiveStore store, Steps steps) throws IOException {
        Catalog catalog = Catalog.read(store);
        List<ArchiveFile> foreign = catalog.foreign();
        catalog.foreignWarning().ifPresent(steps::warn);
        if (catalog.all(ArchiveFile.Kind.BASE).isEmpty()) {
            throw new MissingDataException(catalog.manifest()
                    .map(manifest -> !manifest.hadBase()
                            ? "the archive has no base snapshot yet"
                            : "the archive has lost its base snapshots")
                    .map(reason -> foreign.isEmpty()
                            ? reason
                            : reason + "; if its " + Manifest.NAME + " came from another archive, delete that")
                    .orElse("there is no archive: no " + Manifest.NAME
                            + " and no base snapshot; check the archive's path"));
        }
        return catalog;
    }

    /** At the timeline that was last selected or restored; at first the newest. */
    public Catalog catalog() {
        return catalog;
    }

    /** Chooses the timeline for {@link #replay}. */
    public void select(int timeline) throws RefusedException {
        catalog = PointSearch.timeline(catalog, timeline);
    }

    /** Writes a snapshot of the target, whole or not at all. The file must be on the file system of the scratch directory. */
    public Point export(Target target, Path file) throws IOException {
        return export(target, new LocalDisk(), file);
    }

    /** The same through another disk, such as the {@link TemporaryDisk}. */
    public Point export(Target target, Disk disk, Path file) throws IOException {
        try (Replica replica = restore(target)) {
            Path part = scratch.resolve("export.db");
            replica.save(disk, part, steps);
            disk.rename(part, file);
            disk.syncDirectory(file.toAbsolutePath().resolveSibling("."));
            return replica.point();
        }
    }

    /** The caller closes the result. */
    public Replica restore(Target target) throws IOException {
        PointSearch found = PointSearch.of(catalog, target);
        catalog = found.timeline();
        found.warnings().forEach(steps::warn);
        Replica replica = replay(found);
        try {
            found.requireCertain(replica.point(), nextTime);
            return replica;
        } catch (RefusedException e) {
            replica.close();
            throw e;
        }
    }

    private Replica replay(PointSearch found) throws IOException {
        Target target = found.target();
        Span span = found.span();
        List<ArchiveFile> bases = found.bases();
        Observer none = (replica, request, wrote) -> {};
        try {
            return replay(bases.isEmpty() ? span.bases().subList(0, 1) : bases, span.end(), target, none);
        } catch (BrokenLogException | DamagedFileException e) {
            List<ArchiveFile> own = span.bases().stream()
                    .filter(base -> !bases.contains(base) && target.compare(base.end()) == 0)
                    .toList();
            if (own.isEmpty()) {
                throw e;
            }
            steps.warn((e instanceof BrokenLogException ? Objects.requireNonNull(e.getCause()) : e).getMessage()
                    + "; using a base of " + target + ", which may have later leases and users");
            return replay(own, span.end(), target, none);
        }
    }

    /**
     * Opens the last of the bases that is intact, and applies entries up to the target or the end. The caller closes the result.
     */
    public Replica replay(List<ArchiveFile> bases, Point end, Target target, Observer observer) throws IOException {
        Replica replica = open(bases);
        nextTime = end.time();
        try {
            observer.applied(replica, InternalRaftRequest.getDefaultInstance(), false);
            long start = replica.point().index();
            LongConsumer done = steps.begin("Applying the log", end.index() - start);
            boolean more = true;
            while (more && replica.point().index() < end.index() && target.includes(replica.point(), 0)) {
                more = applySegment(replica, target, observer);
                done.accept(replica.point().index() - start);
            }
            return replica;
        } catch (IOException | RuntimeException e) {
            replica.close();
            throw e;
        }
    }

    private Replica open(List<ArchiveFile> bases) throws IOException {
        ArchiveFile base = bases.get(bases.size() - 1);
        scratch.clear();
        try (BackendSnapshot database = fetch(base)) {
            steps.begin("Loading the base snapshot", 0);
            return new Replica(database, base.end(), Files.createDirectory(scratch.resolve("store")));
        } catch (DamagedFileException e) {
            if (bases.size() == 1) {
                throw e;
            }
            steps.warn(e.getMessage() + "; using the base before it");
            return open(bases.subList(0, bases.size() - 1));
        } catch (FileNotFoundException e) {
            refresh(base.last());
            throw e;
        } catch (NoClassDefFoundError e) {
            throw new IOException(
                    "a replay needs a distribution with the features server and auth: " + e.getMessage(), e);
        } finally {
            Files.deleteIfExists(scratch.resolve("base.db"));
        }
    }

    /** Copies a base into the scratch directory, and checks it. */
    BackendSnapshot fetch(ArchiveFile base) throws IOException {
        Path file = scratch.resolve("base.db");
        steps.begin("Reading " + base.name(), 0);
        try (OutputStream content = TemporaryDisk.newOutputStream(file)) {
            keys.copy(store, base, content);
        }
        try {
            if (!Snapshots.describe(file, base.time(), base.archive()).end().equals(base.end())) {
                throw new DamagedFileException(base, "it holds another state than its name says");
            }
            return Snapshots.read(file);
        } catch (DamagedImageException e) {
            throw new DamagedFileException(base, "it does not match its SHA-256");
        }
    }

    /** Returns false once the target is reached. */
    private boolean applySegment(Replica replica, Target target, Observer observer) throws IOException {
        for (LogBatch batch : segmentAfter(replica.point()).getBatchesList()) {
            long last = batch.getLast().getIndex();
            int applied = (int) Math.min(
                    batch.getEntriesCount(),
                    batch.getEntriesCount() - (last - replica.point().index()));
            for (LogEntry entry : batch.getEntriesList().subList(applied, batch.getEntriesCount())) {
                Point before = replica.point();
                if (!target.includes(before, entry.getTime())) {
                    nextTime = entry.getTime();
                    return false;
                }
                InternalRaftRequest request = replica.apply(entry);
                observer.applied(replica, request, replica.point().revision() > before.revision());
            }
            if (last == replica.point().index()
                    && batch.getRevision() != 0
                    && batch.getRevision() != replica.point().revision()) {
                throw new IOException("after entry " + last + " the cluster had revision " + batch.getRevision()
                        + ", but the replay has " + replica.point().revision()
                        + ": the files are not of one cluster's history");
            }
        }
        return true;
    }

    private LogSegment segmentAfter(Point point) throws IOException {
        try {
            try {
                return read(point.index() + 1);
            } catch (FileNotFoundException merged) {
                refresh(point.index());
                return read(point.index() + 1);
            }
        } catch (DamagedFileException | FileNotFoundException e) {
            throw new BrokenLogException(e, point);
        }
    }

    /** Lists the files again after one was not found, and throws if that is because the state after an entry has expired. */
    private void refresh(long index) throws IOException {
        catalog = Catalog.read(store).timeline(catalog.number());
        List<ArchiveFile> bases = catalog.retainedBases();
        // Read again: the archiver raises its oldest base before it prunes.
        Manifest manifest = Manifest.read(store).orElse(null);
        if (!bases.isEmpty()
                && bases.get(0).position().compareTo(new Position(catalog.number(), index)) > 0
                && manifest != null
                && manifest.hadBase()
                && !manifest.expectsBaseBefore(bases.get(0))) {
            throw new ExpiredException(bases.get(0).end());
        }
    }

    /** Reads and checks all of a segment. */
    LogSegment segment(ArchiveFile file) throws IOException {
        ByteArrayOutputStream encoded = new ByteArrayOutputStream();
        keys.copy(store, file, encoded);
        return Segments.decode(file, encoded.toByteArray());
    }

    private LogSegment read(long index) throws IOException {
        ArchiveFile file = catalog.segmentWith(index)
                .orElseThrow(() -> new FileNotFoundException("the segment with entry " + index + " is missing"));
        LogSegment segment = segment(file);
        String cluster = Long.toHexString(segment.getClusterId());
        if (!catalog.recorded().map(Timeline::clusterId).orElse(cluster).equals(cluster)) {
            throw new DamagedFileException(file, "it is of cluster " + cluster);
        }
        return segment;
    }
}
