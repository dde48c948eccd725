package dev.quoin.archiver.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Strings;
import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Says whose an archive is, and how far it is known to reach. {@link ManifestFiles} finds the current one.
 *
 * @param archive the ID in the names of its files; empty if it was begun in format 1
 * @param timelines oldest first; the archiver writes the last
 * @param oldest the oldest base is at this position or before it; null before there is one
 * @param keptFrom stands in for {@code oldest} until an archive of format 1 or 2 is first pruned: the oldest base is of this
 *     time or before it
 * @param retention in milliseconds; 0 in formats 1 and 2
 * @param uptime the milliseconds that archivers have run on this archive, by their monotonic clocks
 * @param numbered whether the next manifest is stored as a new numbered file, instead of replacing {@link #NAME}
 * @param held the timelines whose last state does not expire, because the next one may lack its data
 */
public record Manifest(
        int format,
        String archive,
        List<Timeline> timelines,
        @Nullable Position oldest,
        @Nullable Long keptFrom,
        long retention,
        long uptime,
        List<ClockError> clockErrors,
        Writer writer,
        boolean numbered,
        List<Integer> held) {
    private static final int FORMAT = 4;

    private static final int FIRST_FORMAT_WITH_TIMELINES = 3;

    public static final String NAME = "archive.json";

    private static final Gson GSON = new Gson();

    public Manifest {
        // Gson passes null for a field that is missing.
        archive = Strings.nullToEmpty(archive);
        timelines = List.copyOf(Objects.requireNonNullElse(timelines, List.of()));
        clockErrors = List.copyOf(Objects.requireNonNullElse(clockErrors, List.of()));
        writer = Objects.requireNonNullElse(writer, Writer.NONE);
        keptFrom = keptFrom == null || keptFrom == 0 ? null : keptFrom;
        held = List.copyOf(Objects.requireNonNullElse(held, List.of()));
    }

    /** That of a new archive. */
    public static Manifest of(String archive, Timeline first) {
        return new Manifest(
                FORMAT, archive, List.of(first), null, null, 0, 0, List.of(), Writer.NONE, false, List.of());
    }

    /** An ID for a new archive. */
    public static String newArchive() {
        return HexFormat.of().toHexDigits(new SecureRandom().nextInt());
    }

    /** Empty if there is none. */
    public static Optional<Manifest> read(ArchiveStore store) throws IOException {
        return ManifestFiles.read(store).map(ManifestFiles.Stored::manifest);
    }

    /** Returns empty if the text is damaged, and throws if it has a later format. */
    static Optional<Manifest> decode(String text) throws RefusedException {
        try {
            return Optional.of(parse(text));
        } catch (RuntimeException e) {
            // Gson wraps what a record's constructor throws in a plain RuntimeException.
            return Optional.empty();
        }
    }

    private static Manifest parse(String text) throws RefusedException {
        Manifest manifest = GSON.fromJson(text, Manifest.class);
        if (manifest == null || manifest.format < 1) {
            throw new JsonParseException("it has no format");
        }
        if (manifest.format > FORMAT) {
            throw new RefusedException("the archive has format " + manifest.format + "; use a later release of Quoin");
        }
        if (manifest.format < FIRST_FORMAT_WITH_TIMELINES) {
            // The fields of its only timeline are at the top level.
            manifest = manifest.with(GSON.fromJson(text, Timeline.class));
        }
        if (!manifest.archive.matches("([0-9a-f]{8})?")
                || manifest.timelines.isEmpty()
                || !manifest.timelines.stream()
                        .allMatch(each -> String.valueOf(each.clusterId()).matches("[0-9a-f]{1,16}"))) {
            throw new JsonParseException("it has no archive ID or cluster ID");
        }
        return manifest;
    }

    public byte[] encode() {
        return (GSON.toJson(this) + "\n").getBytes(UTF_8);
    }

    public Timeline current() {
        return timelines.get(timelines.size() - 1);
    }

    public Optional<Timeline> timeline(int number) {
        return timelines.stream().filter(each -> each.number() == number).findAny();
    }

    /** Whether the archive has ever had a base. */
    public boolean hadBase() {
        return oldest != null || keptFrom != null;
    }

    /** Whether a base before this one should exist. */
    public boolean expectsBaseBefore(ArchiveFile base) {
        return oldest != null ? base.position().compareTo(oldest) > 0 : keptFrom != null && base.time() > keptFrom;
    }

    /** Replaces the current timeline, or adds the next. */
    public Manifest with(Timeline current) {
        List<Timeline> all = Stream.concat(
                        timelines.stream().filter(each -> each.number() < current.number()), Stream.of(current))
                .toList();
        return new Manifest(
                FORMAT, archive, all, oldest, keptFrom, retention, uptime, clockErrors, writer, numbered, held);
    }

    /** Forgets the timelines before the position, except the held ones and their successors, which say why they ended. */
    public Manifest withOldest(Position base) {
        List<Timeline> kept = timelines.stream()
                .filter(each ->
                        each.number() >= Math.min(base.timeline(), current().number())
                                || held.contains(each.number())
                                || held.contains(each.number() - 1))
                .toList();
        return new Manifest(FORMAT, archive, kept, base, null, retention, uptime, clockErrors, writer, numbered, held);
    }

    public Manifest withRetention(long millis) {
        return new Manifest(
                FORMAT, archive, timelines, oldest, keptFrom, millis, uptime, clockErrors, writer, numbered, held);
    }

    public Manifest withUptime(long millis) {
        return new Manifest(
                FORMAT, archive, timelines, oldest, keptFrom, retention, millis, clockErrors, writer, numbered, held);
    }

    public Manifest withClockErrors(List<ClockError> errors) {
        return new Manifest(
                FORMAT, archive, timelines, oldest, keptFrom, retention, uptime, errors, writer, numbered, held);
    }

    public Manifest withWriter(Writer next) {
        return new Manifest(
                FORMAT, archive, timelines, oldest, keptFrom, retention, uptime, clockErrors, next, numbered, held);
    }

    public Manifest withNumbered(boolean value) {
        return new Manifest(
                FORMAT, archive, timelines, oldest, keptFrom, retention, uptime, clockErrors, writer, value, held);
    }

    /** Adds timelines to the held ones. */
    public Manifest holding(List<Integer> numbers) {
        List<Integer> all = Stream.concat(held.stream(), numbers.stream())
                .distinct()
                .sorted()
                .toList();
        return new Manifest(
                FORMAT, archive, timelines, oldest, keptFrom, retention, uptime, clockErrors, writer, numbered, all);
    }

    /** Forgets a timeline that has ended, also if it is held. */
    public Manifest without(int number) {
        List<Timeline> others =
                timelines.stream().filter(each -> each.number() != number).toList();
        List<Integer> stillHeld = held.stream().filter(each -> each != number).toList();
        return new Manifest(
                FORMAT, archive, others, oldest, keptFrom, retention, uptime, clockErrors, writer, numbered, stillHeld);
    }
}
