package dev.quoin.lib.log;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** The rotated files of one log, named as etcd names them: {@code etcd-2006-01-02T15-04-05.000.log}, or with {@code .gz}. */
final class LogBackups {

    private static final String GZ = ".gz";

    private final Path file;
    private final LogRotation rotation;
    private final Clock clock;
    private final DateTimeFormatter time;
    private final String prefix;
    private final String extension;

    LogBackups(Path file, LogRotation rotation, Clock clock) {
        this.file = file;
        this.rotation = rotation;
        this.clock = clock;
        this.time = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH-mm-ss.SSS", Locale.ROOT)
                .withZone(rotation.localTime() ? clock.getZone() : ZoneOffset.UTC);
        String name = file.getFileName().toString();
        int dot = name.lastIndexOf('.');
        this.prefix = (dot < 0 ? name : name.substring(0, dot)) + "-";
        this.extension = dot < 0 ? "" : name.substring(dot);
    }

    /** Renames the log file to a new backup. */
    void add() throws IOException {
        Instant at = clock.instant();
        while (Files.exists(backup(at, "")) || Files.exists(backup(at, GZ))) {
            at = at.plusMillis(1);
        }
        Files.move(file, backup(at, ""));
    }

    /** Deletes the backups that are too many or too old, and compresses the others. An error is thrown after all were tried. */
    void clean() throws IOException {
        Set<Instant> newestFirst = new TreeSet<>(Comparator.reverseOrder());
        try (Stream<Path> siblings = Files.list(Objects.requireNonNull(file.getParent()))) {
            siblings.forEach(sibling -> {
                Instant at = timeOf(sibling.getFileName().toString());
                if (at != null) {
                    newestFirst.add(at);
                }
            });
        }
        Instant oldest = clock.instant().minus(Duration.ofDays(rotation.maxAgeDays()));
        int seen = 0;
        List<Instant> kept = new ArrayList<>();
        IOException failure = null;
        for (Instant at : newestFirst) {
            seen++;
            if ((rotation.maxBackups() > 0 && seen > rotation.maxBackups())
                    || (rotation.maxAgeDays() > 0 && at.isBefore(oldest))) {
                try {
                    Files.deleteIfExists(backup(at, ""));
                    Files.deleteIfExists(backup(at, GZ));
                } catch (IOException e) {
                    failure = e;
                }
            } else {
                kept.add(at);
            }
        }
        // Compression comes last, because on a full disk it needs the space of the deleted files.
        for (Instant at : kept) {
            if (rotation.compress() && Files.exists(backup(at, ""))) {
                try {
                    compress(backup(at, ""), backup(at, GZ));
                } catch (IOException e) {
                    failure = e;
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** The plain file goes last, so an interrupted compression is repeated. */
    private static void compress(Path plain, Path compressed) throws IOException {
        Files.deleteIfExists(compressed);
        RotatingFile.createPrivate(compressed);
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(compressed))) {
            Files.copy(plain, out);
        }
        Files.delete(plain);
    }

    private Path backup(Instant at, String suffix) {
        return file.resolveSibling(prefix + time.format(at) + extension + suffix);
    }

    private @Nullable Instant timeOf(String name) {
        String suffix = name.endsWith(extension + GZ) ? extension + GZ : extension;
        if (!name.startsWith(prefix) || !name.endsWith(suffix) || name.length() < prefix.length() + suffix.length()) {
            return null;
        }
        try {
            return time.parse(name.substring(prefix.length(), name.length() - suffix.length()), Instant::from);
        } catch (DateTimeParseException e) {
            // Some other file.
            return null;
        }
    }
}
