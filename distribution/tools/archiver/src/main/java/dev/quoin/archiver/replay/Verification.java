package dev.quoin.archiver.replay;

import dev.quoin.api.mvcc.CompactedException;
import dev.quoin.api.mvcc.FutureRevisionException;
import dev.quoin.archiver.encryption.PrivateKeys;
import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.ArchiveFile.Kind;
import dev.quoin.archiver.store.ArchiveStore;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.Catalog.Span;
import dev.quoin.archiver.store.Checksums;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks every file of an archive, restores the newest point of a timeline, and on the way compares the hash that the cluster gave.
 * Without a private key it checks encrypted files by their checksums, and restores no timeline that has one.
 */
public final class Verification {

    private static final int ATTEMPTS_MAX = 3;

    private final List<String> problems = new ArrayList<>();

    private final List<String> gaps = new ArrayList<>();
    private final List<String> unchecked = new ArrayList<>();
    private final ArchiveStore store;
    private final boolean hasKeys;
    private int intact;
    private int notDecrypted;
    private int withoutName;
    private @Nullable Long found;

    /**
     * What was found.
     *
     * @param files how many bases and segments were found intact
     * @param restored null if the replay failed, or needs a private key
     * @param hash the hash that matched, or null
     * @param gaps those that the archiver has recorded, which nobody can repair
     * @param unchecked what could not be checked without a private key
     */
    public record Result(
            int files,
            @Nullable Point restored,
            Timeline.@Nullable Hash hash,
            List<String> problems,
            List<String> gaps,
            List<String> unchecked) {}

    private Verification(ArchiveStore store, boolean hasKeys) {
        this.store = store;
        this.hasKeys = hasKeys;
    }

    private Result result(@Nullable Point restored, Timeline.@Nullable Hash hash) {
        return new Result(intact, restored, hash, problems, gaps, unchecked);
    }

    /** Restores the given timeline, or the newest for 0. */
    public static Result run(ArchiveStore store, PrivateKeys keys, int timeline, Scratch scratch, Steps steps)
            throws IOException {
        Restorer restorer = new Restorer(store, keys, scratch, steps);
        Verification verification = new Verification(store, !keys.ids().isEmpty());
        verification.checkFiles(restorer, steps);
        try {
            restorer.select(timeline == 0 ? restorer.catalog().number() : timeline);
        } catch (RefusedException e) {
            verification.problems.add(FailureText.of(e));
            return verification.result(null, null);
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

    private void checkFiles(Restorer restorer, Steps steps) throws IOException {
        Catalog catalog = restorer.catalog();
        for (Catalog timeline : catalog.timelines()) {
            timeline.spans().stream().filter(Span::damaged).map(Span::hole).forEach(problems::add);
        }
        for (ArchiveFile gap : catalog.all(Kind.GAP)) {
            gaps.add("timeline " + gap.timeline() + " lacks the entries " + gap.first() + " to " + gap.last()
                    + ", up to " + gap.end());
        }
        // Read again: the archiver raises its oldest base before it prunes.
        Manifest.read(store).ifPresent(manifest -> checkBases(catalog, manifest));
        for (Kind kind : List.of(Kind.BASE, Kind.LOG)) {
            List<ArchiveFile> files = catalog.all(kind);
            LongConsumer done = steps.begin("Checking the files", files.size());
            for (int i = 0; i < files.size(); i++) {
                try {
                    checkFile(restorer, files.get(i));
                    intact++;
                } catch (DamagedFileException e) {
                    problems.add(FailureText.of(e));
                } catch (FileNotFoundException e) {
                    // The archiver has merged or pruned it.
                }
                done.accept(i + 1L);
            }
        }
        if (notDecrypted > 0) {
            unchecked.add(
                    "whether " + notDecrypted + " encrypted files can be decrypted, and hold what their names say");
        }
        if (withoutName > 0) {
            unchecked.add("whether " + withoutName
                    + " of them have been swapped, because their checksums are of a release before 2.0");
        }
    }

    private boolean lacksKey(ArchiveFile file) {
        return !hasKeys && !file.key().isEmpty();
    }

    private void checkFile(Restorer restorer, ArchiveFile file) throws IOException {
        if (lacksKey(file)) {
            Checksums.Result checksum = Checksums.check(store, file);
            if (checksum == Checksums.Result.DAMAGED) {
                throw new DamagedFileException(
                        file, "it does not match its checksum, or was stored under another name");
            }
            notDecrypted++;
            withoutName += checksum == Checksums.Result.INTACT ? 1 : 0;
        } else if (file.kind() == Kind.BASE) {
            restorer.fetch(file).close();
        } else {
            restorer.segment(file);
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
            } else if (hasLostHashedBase(catalog.timeline(timeline.number()), timeline.hash())) {
                problems.add("the newest base snapshot of timeline " + timeline.number() + " is missing");
            }
        }
    }

    /** Bases expire oldest first, so one is lost if only earlier ones exist. */
    private static boolean hasLostHashedBase(Catalog timeline, Timeline.@Nullable Hash hash) {
        List<ArchiveFile> bases = timeline.files(Kind.BASE);
        return hash != null && !bases.isEmpty() && bases.get(bases.size() - 1).last() < hash.base();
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
        boolean hashed = hasHash(restorer.catalog(), before);
        if (Stream.of(Kind.BASE, Kind.LOG)
                .flatMap(kind -> restorer.catalog().files(kind).stream())
                .anyMatch(this::lacksKey)) {
            unchecked.add("whether a restore succeeds, and matches the cluster's hash");
            return result(null, null);
        }
        try (Replica replica = restorer.replay(
                before.isEmpty() ? span.bases() : before,
                span.end(),
                Target.LATEST,
                (state, request, wrote) -> hashIfDue(state, expected))) {
            if (expected == null || !hashed) {
                return result(replica.point(), null);
            }
            if (found == null) {
                problems.add("the replay does not pass revision " + expected.revision() + ", whose hash was recorded");
            } else if (found != expected.value()) {
                problems.add("the hash at revision " + expected.revision() + " is " + found + ", but the cluster's was "
                        + expected.value());
            } else {
                return result(replica.point(), expected);
            }
            return result(replica.point(), null);
        } catch (ExpiredException e) {
            throw e;
        } catch (IOException e) {
            problems.add(FailureText.of(e));
            return result(null, null);
        }
    }

    /** Notes a problem unless a hash was recorded after one of the bases. */
    private boolean hasHash(Catalog catalog, List<ArchiveFile> hashedBases) {
        if (catalog.manifest().isEmpty()) {
            problems.add(Manifest.NAME
                    + " is missing, and with it the cluster's hash; the archive can be restored, but not continued");
        } else if (hashedBases.isEmpty()) {
            problems.add(
                    "no hash has been recorded since the newest base snapshot; let the archiver run, and verify again");
        }
        return !hashedBases.isEmpty();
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
