package dev.quoin.archiver.follow;

import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveFile.Kind;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.Snapshots;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** Deletes the files that have expired. */
final class Retention {
    private Retention() {}

    /** Deletes what no point from a time on needs, and returns the number of files. */
    static int prune(ArchiveStore store, long time, Consumer<String> log) throws IOException {
        Catalog catalog = Catalog.read(store);
        List<ArchiveFile> bases = catalog.files(Kind.BASE);
        int first = firstKept(store, bases, time, log);
        if (first < 0) {
            return 0;
        }
        // The recorded hash needs its base, until one is recorded for the next.
        long hashed =
                catalog.manifest().map(Manifest::hash).map(Manifest.Hash::base).orElse(-1L);
        if (first > 0
                && bases.get(first - 1).last() == hashed
                && bases.get(first).last() > hashed) {
            first--;
        }
        long kept = bases.get(first).last();
        int deleted = 0;
        // Bases first: a base without its segments would look damaged.
        for (Kind kind : Kind.values()) {
            for (ArchiveFile file : catalog.files(kind)) {
                if (kind == Kind.BASE ? bases.indexOf(file) < first : file.last() <= kept) {
                    store.delete(file.name());
                    deleted++;
                }
            }
        }
        return deleted;
    }

    /** The position of the last intact base up to a time, or -1. The oldest is not read, since nothing can stand in for it. */
    private static int firstKept(ArchiveStore store, List<ArchiveFile> bases, long time, Consumer<String> log)
            throws IOException {
        for (int i = bases.size() - 1; i >= 0; i--) {
            ArchiveFile base = bases.get(i);
            if (base.time() <= time) {
                if (i == 0 || Snapshots.intact(store, base)) {
                    return i;
                }
                log.accept(base.name() + " is damaged; keeping the base before it");
            }
        }
        return -1;
    }
}
