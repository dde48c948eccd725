package dev.quoin.archiver.store;

import com.google.common.base.Strings;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A base snapshot, a segment of the log or a gap in it, as its name describes it.
 *
 * @param first the index of the first entry; for a base, the same as {@code last}
 * @param last the index of the last entry
 * @param revision the revision after it; a segment may give an earlier one
 * @param time in Unix milliseconds, by when all of it was applied
 * @param uptime for a base, the archive's {@link Manifest#uptime} when it was stored; else 0
 * @param writer the {@link Writer#number} of the archiver that stored it
 * @param request for a segment or a gap, the last entry up to its end that has data; null if it is not known
 * @param key the ID of the key with which it is encrypted; empty if it is not
 * @param archive the ID of its archive; empty in format 1
 */
public record ArchiveFile(
        Kind kind,
        long first,
        long last,
        long revision,
        long time,
        long uptime,
        int timeline,
        int writer,
        Timeline.@Nullable Request request,
        String key,
        String archive) {

    private static final Pattern NAME = Pattern.compile("(base|log|gap)-(\\d{18})-(\\d{18})-r(\\d{1,18})-t(\\d{1,15})"
            + "(?:-u(\\d{1,15}))?(?:-n([1-9]\\d{0,8}))?(?:-w([1-9]\\d{0,8}))?(?:-q(\\d{1,18})x([0-9a-f]{1,16}))?"
            + "(?:-k([0-9a-f]{8}))?(?:-a([0-9a-f]{8}))?(?:\\.db|\\.gz)?(?:\\.enc)?");

    /** What a file holds. */
    public enum Kind {
        BASE(".db"),
        LOG(".gz"),
        GAP("");

        private final String suffix;

        Kind(String suffix) {
            this.suffix = suffix;
        }
    }

    /** A file of the first timeline, as in formats 1 and 2. */
    public ArchiveFile(Kind kind, long first, long last, long revision, long time, String archive) {
        this(kind, first, last, revision, time, 0, 1, 0, null, "", archive);
    }

    /** Empty for any other name. */
    public static Optional<ArchiveFile> parse(String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return Optional.empty();
        }
        return Optional.of(new ArchiveFile(
                        Kind.valueOf(parts.group(1).toUpperCase(Locale.ROOT)),
                        Long.parseLong(parts.group(2)),
                        Long.parseLong(parts.group(3)),
                        Long.parseLong(parts.group(4)),
                        Long.parseLong(parts.group(5)),
                        Long.parseLong(Objects.requireNonNullElse(parts.group(6), "0")),
                        Integer.parseInt(Objects.requireNonNullElse(parts.group(7), "1")),
                        Integer.parseInt(Objects.requireNonNullElse(parts.group(8), "0")),
                        parts.group(9) == null
                                ? null
                                : new Timeline.Request(
                                        Long.parseLong(parts.group(9)), Long.parseUnsignedLong(parts.group(10), 16)),
                        // All files of a large catalog share these two.
                        Objects.requireNonNullElse(parts.group(11), "").intern(),
                        Objects.requireNonNullElse(parts.group(12), "").intern()))
                .filter(file -> file.name().equals(name));
    }

    public String name() {
        return kind.name().toLowerCase(Locale.ROOT) + "-" + padded(first) + "-" + padded(last) + "-r" + revision + "-t"
                + time
                + (uptime == 0 ? "" : "-u" + uptime)
                + (timeline == 1 ? "" : "-n" + timeline)
                + (writer == 0 ? "" : "-w" + writer)
                + (request == null ? "" : "-q" + request.index() + "x" + Long.toHexString(request.id()))
                + (key.isEmpty() ? "" : "-k" + key)
                + (archive.isEmpty() ? "" : "-a" + archive)
                + kind.suffix
                + (key.isEmpty() ? "" : ".enc");
    }

    private static String padded(long index) {
        return Strings.padStart(Long.toString(index), 18, '0');
    }

    /** That of its last entry. */
    public Position position() {
        return new Position(timeline, last);
    }

    /** The state after it. */
    public Point end() {
        return new Point(last, revision, time);
    }
}
