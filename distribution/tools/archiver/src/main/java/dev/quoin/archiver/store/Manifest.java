package dev.quoin.archiver.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.base.Strings;
import com.google.gson.Gson;
import com.google.gson.JsonParseException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The one file of an archive that changes: whose it is, and how far it is known to reach.
 *
 * @param archive the ID in the names of its files; empty if it was begun in format 1
 * @param timelines oldest first; the archiver writes the last
 * @param oldest the oldest base is at this position or before it; null before there is one
 * @param keptFrom stands in for {@code oldest} until an archive of format 1 or 2 is first pruned: the oldest base is of this
 *     time or before it
 * @param retention in milliseconds; 0 in formats 1 and 2
 * @param uptime the milliseconds that archivers have run on this archive, by their monotonic clocks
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
        Writer writer) {

    private static final int FORMAT = 3;
    public static final String NAME = "archive.json";
    private static final int BYTES_MAX = 1 << 24;
    private static final Gson GSON = new Gson();

    /** A manifest, and its version for {@link ArchiveStore#replace}. */
    public record Stored(Manifest manifest, String version) {}

    public Manifest {
        // Gson passes null for a field that is missing.
        archive = Strings.nullToEmpty(archive);
        timelines = List.copyOf(Objects.requireNonNullElse(timelines, List.of()));
        clockErrors = List.copyOf(Objects.requireNonNullElse(clockErrors, List.of()));
        writer = Objects.requireNonNullElse(writer, Writer.NONE);
        keptFrom = keptFrom == null || keptFrom == 0 ? null : keptFrom;
    }

    /** That of a new archive. */
    public static Manifest of(String archive, Timeline first) {
        return new Manifest(FORMAT, archive, List.of(first), null, null, 0, 0, List.of(), Writer.NONE);
    }

    /** An ID for a new archive. */
    public static String newArchive() {
        return HexFormat.of().toHexDigits(new SecureRandom().nextInt());
    }

    /** Empty if there is none. */
    public static Optional<Manifest> read(ArchiveStore store) throws IOException {
        return readVersioned(store).map(Stored::manifest);
    }

    /** Empty if there is none. */
    public static Optional<Stored> readVersioned(ArchiveStore store) throws IOException {
        ArchiveStore.Versioned file;
        try {
            file = store.getVersioned(NAME);
        } catch (FileNotFoundException e) {
            return Optional.empty();
        }
        String text;
        try (InputStream in = file.content()) {
            text = new String(in.readNBytes(BYTES_MAX), UTF_8);
        }
        try {
            return Optional.of(new Stored(parse(text), file.version()));
        } catch (RuntimeException e) {
            // Gson wraps what a record's constructor throws in a plain RuntimeException.
            throw new RefusedException(NAME + " is damaged; delete it, and the other files can still be restored");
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
        if (manifest.format < FORMAT) {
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
        return new Manifest(FORMAT, archive, all, oldest, keptFrom, retention, uptime, clockErrors, writer);
    }

    /** Forgets the timelines before the position. */
    public Manifest withOldest(Position base) {
        List<Timeline> kept = timelines.stream()
                .filter(each ->
                        each.number() >= Math.min(base.timeline(), current().number()))
                .toList();
        return new Manifest(FORMAT, archive, kept, base, null, retention, uptime, clockErrors, writer);
    }

    public Manifest withRetention(long millis) {
        return new Manifest(FORMAT, archive, timelines, oldest, keptFrom, millis, uptime, clockErrors, writer);
    }

    public Manifest withUptime(long millis) {
        return new Manifest(FORMAT, archive, timelines, oldest, keptFrom, retention, millis, clockErrors, writer);
    }

    public Manifest withClockErrors(List<ClockError> errors) {
        return new Manifest(FORMAT, archive, timelines, oldest, keptFrom, retention, uptime, errors, writer);
    }

    public Manifest withWriter(Writer next) {
        return new Manifest(FORMAT, archive, timelines, oldest, keptFrom, retention, uptime, clockErrors, next);
    }
}
