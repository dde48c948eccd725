package dev.quoin.archiver.follow;

import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveFile.Kind;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.Checksums;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.Position;
import dev.quoin.archiver.store.RefusedException;
import dev.quoin.archiver.store.Timeline;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * The files that come before a base, in its timeline and the earlier ones. They are chosen by positions and by the archive's
 * uptime, never by a wall clock.
 *
 * @param kept the base with which the archive begins without them
 * @param expired superseded files first, which would count again without the log that overlaps them; then bases, which would look
 *     damaged without their segments
 */
public record Retention(ArchiveFile kept, List<ArchiveFile> expired) {

    /** Keeps every point that was the newest at or after an uptime. Empty if no base is that old. */
    public static Optional<Retention> since(ArchiveStore store, Catalog catalog, long uptime, Consumer<String> log)
            throws IOException {
        List<ArchiveFile> bases = catalog.all(Kind.BASE);
        int first = lastIntact(store, bases, i -> bases.get(i).uptime() <= uptime, log);
        // The recorded hash needs its base, until one is recorded for the next.
        Timeline.Hash hash = catalog.recorded().map(Timeline::hash).orElse(null);
        if (first > 0
                && hash != null
                && bases.get(first - 1).position().equals(new Position(catalog.number(), hash.base()))
                && bases.get(first).last() > hash.base()) {
            first--;
        }
        return before(catalog, first);
    }

    /** Keeps the newest bases, and more if the oldest of them is damaged. Empty if there are fewer. */
    public static Optional<Retention> newest(ArchiveStore store, Catalog catalog, int count, Consumer<String> log)
            throws IOException {
        List<ArchiveFile> bases = catalog.all(Kind.BASE);
        return before(catalog, lastIntact(store, bases, i -> i <= bases.size() - count, log));
    }

    /** -1 if no base is eligible. The oldest is not read, since nothing can stand in for it. */
    private static int lastIntact(
            ArchiveStore store, List<ArchiveFile> bases, IntPredicate eligible, Consumer<String> log)
            throws IOException {
        for (int i = bases.size() - 1; i >= 0; i--) {
            if (eligible.test(i)) {
                if (i == 0 || Checksums.intact(store, bases.get(i))) {
                    return i;
                }
                log.accept(bases.get(i).name() + " is damaged; keeping the base before it");
            }
        }
        return -1;
    }

    private static Optional<Retention> before(Catalog catalog, int first) {
        if (first < 0) {
            return Optional.empty();
        }
        List<ArchiveFile> bases = catalog.all(Kind.BASE);
        ArchiveFile kept = bases.get(first);
        List<ArchiveFile> expired = new ArrayList<>(catalog.superseded());
        expired.addAll(bases.subList(0, first));
        for (Kind kind : List.of(Kind.LOG, Kind.GAP)) {
            catalog.all(kind).stream()
                    .filter(file -> file.position().compareTo(kept.position()) <= 0)
                    .forEach(expired::add);
        }
        return Optional.of(new Retention(kept, expired));
    }

    /** Deletes the files of a bucket, or of a directory that no archiver is writing to. */
    public void prune(ArchiveStore store) throws IOException {
        prune(
                store,
                new ManifestWriter(Manifest.readVersioned(store)
                        .orElseThrow(() -> new RefusedException(Manifest.NAME + " is missing"))));
    }

    /**
     * The manifest is written first, so that an expired base never looks lost, and an archiver that was replaced deletes nothing.
     * On a full disk it is written last.
     */
    void prune(ArchiveStore store, ManifestWriter manifest) throws IOException {
        if (expired.isEmpty() && kept.position().equals(manifest.get().oldest())) {
            return;
        }
        try {
            record(store, manifest);
        } catch (IOException full) {
            manifest.refresh(store);
            delete(store);
            record(store, manifest);
            return;
        }
        delete(store);
    }

    private void record(ArchiveStore store, ManifestWriter manifest) throws IOException {
        manifest.write(store, before -> before.withOldest(kept.position()));
    }

    private void delete(ArchiveStore store) throws IOException {
        for (ArchiveFile file : expired) {
            store.delete(file.name());
        }
    }
}
