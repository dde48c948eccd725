package dev.quoin.archiver.replay;

import dev.quoin.archiver.store.ArchiveFile;
import dev.quoin.archiver.store.Catalog;
import dev.quoin.archiver.store.Catalog.Span;
import dev.quoin.archiver.store.ClockError;
import dev.quoin.archiver.store.MissingDataException;
import dev.quoin.archiver.store.Point;
import dev.quoin.archiver.store.RefusedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The timeline and span that have a target.
 *
 * <p>A time after the last write gives the state of that write, up to two seconds before the archiver last reached the
 * cluster. Later times are refused: the files cannot tell an idle cluster from a killed archiver.
 */
record PointSearch(Target target, Catalog timeline, Span span) {

    /** Throws if no timeline has the target, or if several do and it names none. */
    static PointSearch of(Catalog catalog, Target target) throws RefusedException {
        List<Catalog> timelines = catalog.timelines();
        if (target.timeline() != 0) {
            timelines = List.of(timeline(catalog, target.timeline()));
        } else if (target.kind() == Target.Kind.LATEST || timelines.isEmpty()) {
            timelines = List.of(timeline(catalog, catalog.newest()));
            Optional<String> behind = behind(timelines.get(0));
            if (behind.isPresent()) {
                throw new RefusedException(
                        behind.get() + "; choose one with --timeline ('quoin archive list' shows them)");
            }
        }
        List<PointSearch> found = timelines.stream()
                .flatMap(timeline -> in(timeline, target).stream())
                .toList();
        if (found.size() > 1) {
            throw new RefusedException(target + " is in the timelines "
                    + numbers(found.stream().map(PointSearch::timeline).toList())
                    + "; choose one with --timeline ('quoin archive list' shows them)");
        }
        if (found.isEmpty()) {

            boolean several = catalog.newest() > 1;
            throw new MissingDataException("cannot restore " + target + ": "
                    + timelines.stream()
                            .map(timeline -> (several ? "in timeline " + timeline.number() + " " : "")
                                    + whyNot(timeline, target))
                            .collect(Collectors.joining("; ")));
        }
        return found.get(0);
    }

    /** Names the held timelines before the given one, whose data it may lack. Returns empty if there is none. */
    static Optional<String> behind(Catalog timeline) {
        return timeline.held().stream()
                .filter(number -> number < timeline.number())
                .map(number -> "timeline " + number + ", which ends with "
                        + timeline.timeline(number).end())
                .reduce((one, other) -> one + ", and of " + other)
                .map(earlier -> "the cluster was restored, forced or created again, so timeline " + timeline.number()
                        + " may lack data of " + earlier);
    }

    /** Throws unless the timeline has a base. */
    static Catalog timeline(Catalog catalog, int number) throws RefusedException {
        Catalog timeline = catalog.timeline(number);
        if (timeline.files(ArchiveFile.Kind.BASE).isEmpty()) {
            throw new MissingDataException(
                    "timeline " + number + " has no base snapshot; --timeline can be " + numbers(catalog.timelines()));
        }
        return timeline;
    }

    private static String numbers(List<Catalog> timelines) {
        return timelines.stream().map(each -> Integer.toString(each.number())).collect(Collectors.joining(", "));
    }

    private static Optional<PointSearch> in(Catalog timeline, Target target) {
        return timeline.spans().stream()
                .filter(span -> target.kind() == Target.Kind.LATEST
                        ? span.hole().isEmpty()
                        : begun(span, target) && target.compare(span.end()) >= 0)
                .reduce((earlier, later) -> later)
                .map(span -> new PointSearch(target, timeline, span));
    }

    /** Any base counts, since the first may have the time of a clock that was ahead. */
    private static boolean begun(Span span, Target target) {
        return span.bases().stream().anyMatch(base -> target.compare(base.end()) <= 0);
    }

    private static String whyNot(Catalog timeline, Target target) {
        List<Span> spans = timeline.spans();
        for (int i = spans.size() - 1; i >= 0; i--) {
            Span span = spans.get(i);
            if (begun(span, target)) {
                boolean mayBeIdle = target.kind() == Target.Kind.TIME
                        && span.hole().isEmpty()
                        && timeline.number() == timeline.newest();
                return (span.hole().isEmpty() ? "the archive ends before it" : span.hole())
                        + "; the last point that can be restored before it is " + span.end()
                        + (i + 1 < spans.size()
                                ? ", and the next is " + spans.get(i + 1).start()
                                : "")
                        + (mayBeIdle ? ". If the cluster has been idle since, restore the latest point" : "");
            }
        }
        return "the archive begins with " + spans.get(0).start();
    }

    /** The bases from which a replay reaches the target, the best last. */
    List<ArchiveFile> bases() {
        // A base of the target's own revision may already have later leases and users.
        int bound = target.kind() == Target.Kind.REVISION ? 0 : 1;
        List<ArchiveFile> bases = new ArrayList<>();
        long time = Long.MIN_VALUE;
        for (ArchiveFile base : span.bases()) {
            // A base from a clock that was behind is later than its time says.
            if (target.compare(base.end()) < bound && (target.kind() != Target.Kind.TIME || base.time() >= time)) {
                bases.add(base);
                time = base.time();
            }
        }
        return bases;
    }

    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (target.timeline() == 0) {
            behind(timeline).ifPresent(warnings::add);
        }
        if (target.timeline() == 0 && timeline.number() != timeline.newest()) {
            warnings.add(target + " is in timeline " + timeline.number() + ", which has ended"
                    + timeline.ending().map(reason -> ": " + reason).orElse(""));
        }
        return warnings;
    }

    /**
     * Throws if the target is a time, and an error in the times of the entries could make another state the right one.
     *
     * @param next the time of the entry after the state, or until which there was none
     */
    void requireCertain(Point state, long next) throws RefusedException {
        if (target.kind() != Target.Kind.TIME) {
            return;
        }
        long error = timeline.clockError(target.value())
                .map(it -> Math.abs(it.offset()))
                .orElse(0L);
        if (error > 0 && (state.time() > target.value() - error || next <= target.value() + error)) {
            throw new MissingDataException("cannot restore " + target + ": the times around it may be wrong by "
                    + ClockError.describe(error)
                    + ", because a clock was wrong or a member applied the writes late. By those times it is revision "
                    + state.revision() + "; check that with 'quoin archive log', and restore by revision");
        }
    }
}
