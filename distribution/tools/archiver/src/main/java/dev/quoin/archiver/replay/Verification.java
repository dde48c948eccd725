package dev.quoin.archiver.replay;

import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveFile.Kind;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.Catalog.Span;
import dev.quoin.archiver.store.DamagedFileException;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.Segments;
import dev.quoin.archiver.store.Steps;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Checks every file of an archive, restores its newest point, and on the way compares the hash that the cluster gave. */
public final class Verification {

    private static final int ATTEMPTS_MAX = 3;

    private final List<String> problems = new ArrayList<>();

    private @Nullable Long found;

    /**
     * What was found.
     *
     * @param restored null if the replay failed
     * @param hash the hash that matched, or null
     */
    public record Result(@Nullable Point restored, Manifest.@Nullable Hash hash, List<String> problems) {}

    private Verification() {}

    public static Result run(ArchiveStore store, Scratch scratch, Steps steps) throws IOException {
        Restorer restorer = new Restorer(store, scratch, steps);
        Verification verification = new Verification();
        verification.checkFiles(store, restorer, steps);
        for (int attempt = 1; ; attempt++) {
            try {
                return verification.restore(restorer);
            } catch (ExpiredException e) {
                if (attempt == ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    private void checkFiles(ArchiveStore store, Restorer restorer, Steps steps) throws IOException {
        Catalog catalog = restorer.catalog();
        catalog.spans().stream().filter(Span::damaged).map(Span::hole).forEach(problems::add);
        // Read again: the archiver raises it before it prunes.
        long keptFrom = Manifest.read(store).map(Manifest::keptFrom).orElse(0L);
        Point first = catalog.spans().get(0).start();
        if (keptFrom != 0 && first.time() > keptFrom) {
            problems.add("a base snapshot is missing: the archive should reach back to " + Point.format(keptFrom)
                    + ", but begins with " + first);
        }
        for (Kind kind : List.of(Kind.BASE, Kind.LOG)) {
            List<ArchiveFile> files = catalog.files(kind);
            LongConsumer done = steps.begin("Checking the files", files.size());
            for (int i = 0; i < files.size(); i++) {
                try {
                    if (kind == Kind.BASE) {
                        restorer.fetch(files.get(i)).close();
                    } else {
                        Segments.read(store, files.get(i));
                    }
                } catch (DamagedFileException e) {
                    problems.add(String.valueOf(e.getMessage()));
                } catch (FileNotFoundException e) {
                    // The archiver has merged or pruned it.
                }
                done.accept(i + 1L);
            }
        }
    }

    private Result restore(Restorer restorer) throws IOException {
        Manifest.Hash expected =
                restorer.catalog().manifest().map(Manifest::hash).orElse(null);
        found = null;
        List<Span> spans = restorer.catalog().spans();
        Span span = spans.get(spans.size() - 1);
        List<ArchiveFile> before = span.bases().stream()
                .filter(base -> expected != null && base.last() <= expected.base())
                .toList();
        try (Replica replica = restorer.replay(
                before.isEmpty() ? span.bases() : before,
                span.end(),
                Target.LATEST,
                (state, request, wrote) -> hashIfDue(state, expected))) {
            if (restorer.catalog().manifest().isEmpty()) {
                problems.add(
                        Manifest.NAME
                                + " is missing, and with it the cluster's hash; the archive can be restored, but not continued");
            } else if (expected == null || before.isEmpty()) {
                problems.add(
                        "no hash has been recorded since the newest base snapshot; let the archiver run, and verify again");
            } else if (found == null) {
                problems.add("the replay does not pass revision " + expected.revision() + ", whose hash was recorded");
            } else if (found != expected.value()) {
                problems.add("the hash at revision " + expected.revision() + " is " + found + ", but the cluster's was "
                        + expected.value());
            } else {
                return new Result(replica.point(), expected, problems);
            }
            return new Result(replica.point(), null, problems);
        } catch (ExpiredException e) {
            throw e;
        } catch (IOException e) {
            problems.add(String.valueOf(e.getMessage()));
            return new Result(null, null, problems);
        }
    }

    /** etcd's hash of a revision depends on the last compaction. */
    private void hashIfDue(Replica replica, Manifest.@Nullable Hash expected) throws IOException {
        if (expected != null
                && found == null
                && replica.point().revision() >= expected.revision()
                && replica.compactRevision() == expected.compactRevision()) {
            try {
                found = Integer.toUnsignedLong(
                        replica.keyValues().hashKv(expected.revision()).hash());
            } catch (CompactedException | FutureRevisionException e) {
                throw new IOException("cannot hash revision " + expected.revision(), e);
            }
        }
    }
}
