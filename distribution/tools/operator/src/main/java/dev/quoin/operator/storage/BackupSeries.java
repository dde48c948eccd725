package dev.quoin.operator.storage;

import dev.quoin.archiver.store.ArchiveStore;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The files of a periodic backup, named as coreos's operator names them: {@code KEY_vREVISION_2006-01-02-15:04:05}. */
public record BackupSeries(String key) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd-HH:mm:ss").withZone(ZoneOffset.UTC);
    private static final Pattern SUFFIX = Pattern.compile("_v(\\d{1,18})_(\\d{4}-\\d\\d-\\d\\d-\\d\\d:\\d\\d:\\d\\d)");

    public String name(long revision, Instant time) {
        return key + "_v" + revision + "_" + TIME.format(time);
    }

    /** The stored files of this series and no others, newest first. Time decides: a restore can lower the revision. */
    public List<String> newestFirst(ArchiveStore store) throws IOException {
        return store.list(key + "_v").stream()
                .filter(name -> name.startsWith(key))
                .map(name -> SUFFIX.matcher(name.substring(key.length())))
                .filter(Matcher::matches)
                .sorted(Comparator.comparing((Matcher suffix) -> suffix.group(2))
                        .thenComparingLong(suffix -> Long.parseLong(suffix.group(1)))
                        .reversed())
                .map(suffix -> key + suffix.group())
                .toList();
    }
}
