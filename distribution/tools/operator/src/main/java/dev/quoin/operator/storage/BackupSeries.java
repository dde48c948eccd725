package dev.quoin.operator.storage;

import dev.quoin.archiver.store.ArchiveStore;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files of a periodic backup, named as coreos's operator names them: {@code KEY_vREVISION_2006-01-02-15:04:05}. */
public record BackupSeries(String key) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd-HH:mm:ss").withZone(ZoneOffset.UTC);
    private static final Pattern SUFFIX = Pattern.compile("_v(\\d{1,18})_(\\d{4}-\\d\\d-\\d\\d-\\d\\d:\\d\\d:\\d\\d)");

    /** One backup, with the revision and the time that its name states. */
    public record File(String name, long revision, String time) {
        public static final Comparator<File> BY_TIME = Comparator.comparing(File::time);

        /** Orders by revision, and then by time. */
        public static final Comparator<File> BY_REVISION =
                Comparator.comparingLong(File::revision).thenComparing(File::time);

        public boolean isAfter(Instant other) {
            return time.compareTo(TIME.format(other)) > 0;
        }
    }

    /** What the names of the files, and of the records beside them, start with. */
    public String prefix() {
        return key + "_v";
    }

    public String name(long revision, Instant time) {
        return prefix() + revision + "_" + TIME.format(time);
    }

    /** Empty if the name is not of this series. */
    public Optional<File> parse(String name) {
        return Optional.of(name)
                .filter(it -> it.startsWith(key))
                .map(it -> SUFFIX.matcher(it.substring(key.length())))
                .filter(Matcher::matches)
                .map(suffix -> new File(name, Long.parseLong(suffix.group(1)), suffix.group(2)));
    }

    /** The stored files of this series and no others, newest first. Time decides: a restore can lower the revision. */
    public List<File> newestFirst(ArchiveStore store) throws IOException {
        return newestFirst(store.list(prefix()));
    }

    public List<File> newestFirst(Collection<String> names) {
        return names.stream()
                .flatMap(name -> parse(name).stream())
                .sorted(File.BY_TIME.thenComparingLong(File::revision).reversed())
                .toList();
    }
}
