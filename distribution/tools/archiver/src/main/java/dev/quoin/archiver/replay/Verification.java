package dev.quoin.archiver.replay;

import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.archiver.encryption.PrivateKeys;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveFile.Kind;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.Catalog.Span;
import dev.quoin.archiver.store.DamagedFileException;
import dev.quoin.archiver.store.Manifest;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.RefusedException;
import dev.quoin.archiver.store.Steps;
import dev.quoin.archiver.store.Timeline;
import dev.quoin.os.FailureText;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Checks every file of an archive, restores the newest point of a timeline, and on the way compares the hash that the cluster gave. */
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
    public record Result(@Nullable Point restored, Timeline.@Nullable Hash hash, List<String> problems) {}

    private Verification() {}

    /** Restores the given timeline, or the newest for 0. */
    public static Result run(ArchiveStore store, PrivateKeys keys, int timeline, Scratch scratch, Steps steps)
            throws IOException {
        Restorer restorer = new Restorer(store, keys, scratch, steps);
        Verification verification = new Verification();
        verification.checkFiles(store, restorer, steps);
        try {
            restorer.select(timeline == 0 ? restorer.catalog().number() : timeline);
        } catch (RefusedException e) {
            verification.problems.add(FailureText.of(e));
            return new Result(null, null, verification.problems);
        }
        if (timeline == 0) {
            PointSearch.behind(restorer.catalog()).ifPresent(steps::warn);
        }
        for (int attempt = 1; ; attempt++) {
            try {
                return verification.restore(restorer);
            } catch (ExpiredException e) {
                if (attempt == ATTEMPTS_MAX || restorer.catalog().spans().isEmpty()) {
                    throw e;
                }
            }
        }
    }

    private void checkFiles(ArchiveStore store, Restorer restorer, Steps steps) throws IOException {
        Catalog catalog = restorer.catalog();
        for (Catalog timeline : catalog.timelines()) {
            timeline.spans().stream().filter(Span::damaged).map(Span::hole).forEach(problems::add);
        }
        // Read again: the archiver raises its oldest base before it prunes.
        Manifest.read(store).ifPresent(manifest -> checkBases(catalog, manifest));
        for (Kind kind : List.of(Kind.BASE, Kind.LOG)) {
            List<ArchiveFile> files = catalog.all(kind);
            LongConsumer done = steps.begin("Checking the files", files.size());
            for (int i = 0; i < files.size(); i++) {
                try {
                    if (kind == Kind.BASE) {
                        restorer.fetch(files.get(i)).close();
                    } else {
                        restorer.segment(files.get(i));
                    }
                } catch (DamagedFileException e) {
                    problems.add(FailureText.of(e));
                } catch (FileNotFoundException e) {
                    // The archiver has merged or pruned it.
                }
                done.accept(i + 1L);
            }
        }
    }

    private void checkBases(Catalog catalog, Manifest manifest) {
        ArchiveFile first = catalog.retainedBases().stream()
                .findFirst()
                .orElse(catalog.all(Kind.BASE).get(0));
        if (manifest.expectsBaseBefore(first)) {
            problems.add("a base snapshot is missing: the archive should reach further back, but begins with "
                    + first.end());
        }
        for (Timeline timeline : catalog.manifest().map(Manifest::timelines).orElse(List.of())) {
            // A hash is recorded only after a base.
            if ((timeline.number() > first.timeline() || manifest.held().contains(timeline.number()))
                    && timeline.hash() != null
                    && catalog.timeline(timeline.number()).spans().isEmpty()) {
                problems.add("timeline " + timeline.number() + " has lost its base snapshots");
            }
        }
    }

    private Result restore(Restorer restorer) throws IOException {
        Timeline.Hash expected =
                restorer.catalog().recorded().map(Timeline::hash).orElse(null);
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
            problems.add(FailureText.of(e));
            return new Result(null, null, problems);
        }
    }

    /** etcd's hash of a revision depends on the last compaction. */
    private void hashIfDue(Replica replica, Timeline.@Nullable Hash expected) throws IOException {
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
