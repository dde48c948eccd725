package dev.quoin.archiver.store;

import com.google.common.collect.Lists;
import dev.quoin.archiver.store.ArchiveFile.Kind;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The files of an archive at one moment, and the points that they cover in one of its timelines. */
public final class Catalog {

    private final @Nullable Manifest manifest;
    private final int number;
    private final List<ArchiveFile> all;

    /** Those of the timeline. */
    private final List<ArchiveFile> files;

    private final List<ArchiveFile> foreign;

    private final List<ArchiveFile> superseded;

    /** By first index. After an interrupted merge several hold one entry. */
    private final List<ArchiveFile> segments = new ArrayList<>();

    /**
     * Points without a hole between them.
     *
     * @param bases oldest first
     * @param hole why it does not go on; empty if it reaches the end of the timeline
     * @param damaged whether that is for lack of a file, and not a gap that the archiver recorded
     */
    public record Span(List<ArchiveFile> bases, Point end, String hole, boolean damaged) {
        public Point start() {
            return bases.get(0).end();
        }
    }

    private Catalog(
            @Nullable Manifest manifest,
            List<ArchiveFile> all,
            List<ArchiveFile> foreign,
            List<ArchiveFile> superseded,
            int number) {
        this.manifest = manifest;
        this.all = all;
        this.foreign = foreign;
        this.superseded = superseded;
        this.number = number;
        files = all.stream().filter(file -> file.timeline() == number).toList();
        long covered = 0;
        for (ArchiveFile segment : files(Kind.LOG)) {
            if (segment.last() > covered) {
                segments.add(segment);
                covered = segment.last();
            }
        }
    }

    /** At the newest timeline. */
    public static Catalog read(ArchiveStore store) throws IOException {
        // The manifest first: what it names is then in the list.
        return read(store, Manifest.read(store).orElse(null), file -> true);
    }

    /** As if the archive had only the files that are wanted. */
    public static Catalog read(ArchiveStore store, @Nullable Manifest manifest, Predicate<ArchiveFile> wanted)
            throws IOException {
        List<ArchiveFile> listed = new ArrayList<>();
        store.list("", name -> ArchiveFile.parse(name).filter(wanted).ifPresent(listed::add));
        listed.sort(Comparator.comparingInt(ArchiveFile::timeline)
                .thenComparingLong(ArchiveFile::first)
                .thenComparingLong(file -> -file.last())
                .thenComparingInt(ArchiveFile::writer)
                .thenComparingLong(ArchiveFile::uptime)
                .thenComparingLong(ArchiveFile::time));
        Set<String> archives = manifest == null
                ? listed.stream().map(ArchiveFile::archive).collect(Collectors.toSet())
                : Set.of(manifest.archive());
        if (archives.size() > 1) {
            throw new MissingDataException("there are files of several archives, and no " + Manifest.NAME
                    + "; move them apart by the ID at the end of their names");
        }
        Map<Boolean, List<ArchiveFile>> own =
                listed.stream().collect(Collectors.partitioningBy(file -> archives.contains(file.archive())));
        List<ArchiveFile> all = own.getOrDefault(true, List.of());
        Set<ArchiveFile> superseded = superseded(all);
        all.removeIf(superseded::contains);
        return new Catalog(
                manifest, all, own.getOrDefault(false, List.of()), List.copyOf(superseded), newest(manifest, all));
    }

    /**
     * An archiver's log begins after every file that it found when it took over. So a file of an earlier writer that reaches into
     * that log was stored after the takeover, and may be of another history.
     */
    private static Set<ArchiveFile> superseded(List<ArchiveFile> sorted) {
        Map<Integer, NavigableMap<Integer, Long>> beginnings = new HashMap<>();
        for (ArchiveFile file : sorted) {
            NavigableMap<Integer, Long> byWriter = beginnings.computeIfAbsent(file.timeline(), any -> new TreeMap<>());
            if (file.kind() != Kind.BASE && byWriter.ceilingKey(file.writer()) == null) {
                byWriter.put(file.writer(), file.first());
            }
        }
        Set<ArchiveFile> late = new HashSet<>();
        for (ArchiveFile file : sorted) {
            Map.Entry<Integer, Long> successor =
                    Objects.requireNonNull(beginnings.get(file.timeline())).higherEntry(file.writer());
            if (successor != null && file.last() >= successor.getValue()) {
                late.add(file);
            }
        }
        return late;
    }

    private static int newest(@Nullable Manifest manifest, List<ArchiveFile> all) {
        return Math.max(
                manifest == null ? 1 : manifest.current().number(),
                all.isEmpty() ? 1 : all.get(all.size() - 1).timeline());
    }

    /** The number of the newest timeline, which may have no base yet. */
    public int newest() {
        return newest(manifest, all);
    }

    /** The same files, at another timeline. */
    public Catalog timeline(int other) {
        return other == number ? this : new Catalog(manifest, all, foreign, superseded, other);
    }

    /** The timelines that have a base, oldest first. */
    public List<Catalog> timelines() {
        return all(Kind.BASE).stream()
                .map(ArchiveFile::timeline)
                .distinct()
                .map(this::timeline)
                .toList();
    }

    /** Returns the timelines whose last state expires only by hand, because the next one may lack its data. */
    public List<Integer> held() {
        List<Catalog> timelines = timelines();
        List<Integer> held = new ArrayList<>();
        for (int i = 0; i < timelines.size(); i++) {
            Catalog timeline = timelines.get(i);
            Catalog next = i + 1 < timelines.size() ? timelines.get(i + 1) : null;
            // Earlier releases did not record every such timeline, so the reasons and the files count too.
            if (isRecordedAsHeld(timeline.number)
                    || historyChanged(timeline.number, next == null ? newest() : next.number)
                    || (next != null
                            && next.files(Kind.BASE).get(0).revision()
                                    < timeline.end().revision())) {
                held.add(timeline.number);
            }
        }
        return held;
    }

    /** Whether a timeline after one and up to another began for more than a precaution. Without a manifest that is assumed. */
    private boolean historyChanged(int after, int upTo) {
        if (manifest == null) {
            return upTo > after;
        }
        return manifest.timeline(after).isPresent()
                && manifest.timelines().stream()
                        .filter(each -> after < each.number() && each.number() <= upTo)
                        .anyMatch(each -> !each.reason().startsWith(Timeline.UNPROVEN));
    }

    /** Returns the bases of all timelines, without those that have outlived the retention in a held timeline. */
    public List<ArchiveFile> retainedBases() {
        return all(Kind.BASE).stream()
                .filter(base -> !isRecordedAsHeld(base.timeline()) || base.timeline() >= oldest().timeline())
                .toList();
    }

    private boolean isRecordedAsHeld(int timeline) {
        return manifest != null && manifest.held().contains(timeline);
    }

    private Position oldest() {
        return manifest().map(Manifest::oldest).orElse(new Position(0, 0));
    }

    /** That of the timeline. */
    public int number() {
        return number;
    }

    /** What the manifest has of the timeline. */
    public Optional<Timeline> recorded() {
        return manifest().flatMap(present -> present.timeline(number));
    }

    /** Why the archiver left the timeline; empty if it has not, or the manifest is lost. */
    public Optional<String> ending() {
        return manifest().flatMap(present -> present.timeline(number + 1)).map(Timeline::reason);
    }

    /** The highest {@link Manifest#uptime} that was stored. */
    public long uptime() {
        return all.stream().mapToLong(ArchiveFile::uptime).reduce(manifest == null ? 0 : manifest.uptime(), Math::max);
    }

    /** The highest {@link Writer#number} that was stored. */
    public int writer() {
        return all.stream()
                .mapToInt(ArchiveFile::writer)
                .reduce(manifest == null ? 0 : manifest.writer().number(), Math::max);
    }

    /** The IDs of the keys with which files are encrypted, oldest first. */
    public List<String> keys() {
        return all.stream()
                .map(ArchiveFile::key)
                .filter(key -> !key.isEmpty())
                .distinct()
                .toList();
    }

    /** The largest of the errors that put a time in doubt. */
    public Optional<ClockError> clockError(long time) {
        return manifest().stream()
                .flatMap(present -> present.clockErrors().stream())
                .filter(error -> error.covers(time))
                .max(Comparator.comparingLong(error -> Math.abs(error.offset())));
    }

    /** Throws unless the manifest knows the timeline, or there is no archive yet. */
    public void requireContinuable() throws RefusedException {
        if (!all.isEmpty() && recorded().isEmpty()) {
            throw new RefusedException("the archive has lost its " + (manifest == null ? "" : "newest ") + Manifest.NAME
                    + "; it can be restored, but not continued: use a new directory");
        }
    }

    public Optional<Manifest> manifest() {
        return Optional.ofNullable(manifest);
    }

    /** The files of other archives, which all other methods ignore. */
    public List<ArchiveFile> foreign() {
        return foreign;
    }

    /** The files that an archiver stored after another had taken over, which all other methods ignore. */
    public List<ArchiveFile> superseded() {
        return superseded;
    }

    public Optional<String> foreignWarning() {
        return foreign.stream()
                .findFirst()
                .map(file -> "ignoring " + foreign.size() + " files of another archive, such as " + file.name());
    }

    /** Those of all timelines, in the order of their positions. */
    public List<ArchiveFile> all(Kind kind) {
        return all.stream().filter(file -> file.kind() == kind).toList();
    }

    /** Those of the timeline, in the order of the log. */
    public List<ArchiveFile> files(Kind kind) {
        return files.stream().filter(file -> file.kind() == kind).toList();
    }

    /** The furthest that any file of the timeline reaches; all 0 if there is none. */
    public Point end() {
        return files.stream().map(ArchiveFile::end).reduce(new Point(0, 0, 0), Point::max);
    }

    public Optional<ArchiveFile> segmentWith(long index) {
        int found = Collections.binarySearch(Lists.transform(segments, ArchiveFile::first), index);
        int floor = found >= 0 ? found : -found - 2;
        return floor < 0 ? Optional.empty() : Optional.of(segments.get(floor)).filter(it -> it.last() >= index);
    }

    /** Oldest first. */
    public List<Span> spans() {
        Timeline recorded = recorded().orElse(null);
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
            if (recorded != null && recorded.index() <= end.index()) {
                end = end.max(new Point(0, 0, recorded.completeUntil()));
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
                .orElse(recorded().map(Timeline::index).orElse(0L));
        if (last >= next && !isRecordedAsHeld(number) && new Position(number, last).compareTo(oldest()) <= 0) {
            // The store has refused to delete the base, but not the segments after it.
            return new Span(bases, end, "entries " + next + " to " + last + " have expired", false);
        }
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
