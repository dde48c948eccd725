package dev.quoin.archiver.store;

import dev.quoin.archiver.store.ArchiveFile.Kind;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The files of an archive at one moment, and the points that they cover. */
public final class Catalog {

    private final @Nullable Manifest manifest;
    private final List<ArchiveFile> files;
    private final List<ArchiveFile> foreign;

    /** By first index. After an interrupted merge several hold one entry. */
    private final NavigableMap<Long, ArchiveFile> segments = new TreeMap<>();

    /**
     * Points without a hole between them.
     *
     * @param bases oldest first
     * @param hole why it does not go on; empty if it reaches the end of the archive
     * @param damaged whether that is for lack of a file, and not a gap that the archiver recorded
     */
    public record Span(List<ArchiveFile> bases, Point end, String hole, boolean damaged) {
        public Point start() {
            return bases.get(0).end();
        }
    }

    private Catalog(@Nullable Manifest manifest, List<String> names) throws RefusedException {
        this.manifest = manifest;
        List<ArchiveFile> all = names.stream()
                .flatMap(name -> ArchiveFile.parse(name).stream())
                .sorted(Comparator.comparingLong(ArchiveFile::first)
                        .thenComparingLong(file -> -file.last())
                        .thenComparingLong(ArchiveFile::time))
                .toList();
        Set<String> archives = manifest == null
                ? all.stream().map(ArchiveFile::archive).collect(Collectors.toSet())
                : Set.of(manifest.archive());
        if (archives.size() > 1) {
            throw new RefusedException("there are files of several archives, and no " + Manifest.NAME
                    + "; move them apart by the ID at the end of their names");
        }
        files = all.stream().filter(file -> archives.contains(file.archive())).toList();
        foreign =
                all.stream().filter(file -> !archives.contains(file.archive())).toList();
        long covered = 0;
        for (ArchiveFile segment : files(Kind.LOG)) {
            if (segment.last() > covered) {
                segments.put(segment.first(), segment);
                covered = segment.last();
            }
        }
    }

    public static Catalog read(ArchiveStore store) throws IOException {
        // The manifest first: what it names is then in the list.
        Manifest manifest = Manifest.read(store).orElse(null);
        return new Catalog(manifest, store.list());
    }

    public Optional<Manifest> manifest() {
        return Optional.ofNullable(manifest);
    }

    /** The files of other archives, which all other methods ignore. */
    public List<ArchiveFile> foreign() {
        return foreign;
    }

    /** In the order of the log. */
    public List<ArchiveFile> files(Kind kind) {
        return files.stream().filter(file -> file.kind() == kind).toList();
    }

    /** The furthest that any file reaches; all 0 if there is none. */
    public Point end() {
        return files.stream().map(ArchiveFile::end).reduce(new Point(0, 0, 0), Point::max);
    }

    public Optional<ArchiveFile> segmentWith(long index) {
        return Optional.ofNullable(segments.floorEntry(index))
                .map(Map.Entry::getValue)
                .filter(segment -> segment.last() >= index);
    }

    /** Oldest first. */
    public List<Span> spans() {
        List<Span> spans = new ArrayList<>();
        Deque<ArchiveFile> left = new ArrayDeque<>(files(Kind.BASE));
        while (!left.isEmpty()) {
            Point end = left.getFirst().end();
            for (var next = segmentWith(end.index() + 1); next.isPresent(); next = segmentWith(end.index() + 1)) {
                end = end.max(next.get().end());
            }
            List<ArchiveFile> bases = new ArrayList<>();
            while (!left.isEmpty() && left.getFirst().last() <= end.index()) {
                end = end.max(left.getFirst().end());
                bases.add(left.removeFirst());
            }
            if (manifest != null && manifest.index() <= end.index()) {
                end = end.max(new Point(0, 0, manifest.completeUntil()));
            }
            spans.add(span(bases, end));
        }
        return spans;
    }

    private Span span(List<ArchiveFile> bases, Point end) {
        long next = end.index() + 1;
        for (ArchiveFile gap : files(Kind.GAP)) {
            if (gap.first() <= next && next <= gap.last()) {
                return new Span(
                        bases, end, "gap: the cluster no longer had entries " + next + " to " + gap.last(), false);
            }
        }
        long last = files.stream()
                .filter(file -> file.first() >= next)
                .mapToLong(file -> file.kind() == Kind.BASE ? file.last() : file.first() - 1)
                .min()
                .orElse(manifest == null ? 0 : manifest.index());
        return last < next
                ? new Span(bases, end, "", false)
                : new Span(
                        bases,
                        end,
                        String.format(
                                Locale.ROOT,
                                "the segment log-%018d-* is missing, with entries %d to %d",
                                next,
                                next,
                                last),
                        true);
    }
}
