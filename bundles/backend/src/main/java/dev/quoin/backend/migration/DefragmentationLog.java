package dev.quoin.backend.migration;

import dev.quoin.backend.size.Sizes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** etcd's two log lines for a defragmentation, with its fields. */
final class DefragmentationLog {

    private static final Logger log = LoggerFactory.getLogger(DefragmentationLog.class);
    private static final String[] UNITS = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};

    private final Path path;
    private final Sizes before;
    private final long begunNanos = System.nanoTime();

    private DefragmentationLog(Path path, Sizes before) {
        this.path = path;
        this.before = before;
    }

    static DefragmentationLog begin(Path path, Sizes sizes) {
        log.atInfo()
                .addKeyValue("path", path.toString())
                .addKeyValue("current-db-size-bytes", sizes.total())
                .addKeyValue("current-db-size", humanized(sizes.total()))
                .addKeyValue("current-db-size-in-use-bytes", sizes.inUse())
                .addKeyValue("current-db-size-in-use", humanized(sizes.inUse()))
                .log("defragmenting");
        return new DefragmentationLog(path, sizes);
    }

    void finish(Sizes sizes) {
        log.atInfo()
                .addKeyValue("path", path.toString())
                .addKeyValue("current-db-size-bytes-diff", sizes.total() - before.total())
                .addKeyValue("current-db-size-bytes", sizes.total())
                .addKeyValue("current-db-size", humanized(sizes.total()))
                .addKeyValue("current-db-size-in-use-bytes-diff", sizes.inUse() - before.inUse())
                .addKeyValue("current-db-size-in-use-bytes", sizes.inUse())
                .addKeyValue("current-db-size-in-use", humanized(sizes.inUse()))
                .addKeyValue("took", Duration.ofNanos(System.nanoTime() - begunNanos))
                .log("finished defragmenting directory");
    }

    /** As go-humanize's {@code Bytes}: powers of 1000, with one decimal below 10. */
    static String humanized(long bytes) {
        int unit = 0;
        double value = (double) bytes;
        for (; value >= 1000; value /= 1000) {
            unit++;
        }
        double rounded = Math.floor(value * 10 + 0.5) / 10;
        return unit > 0 && rounded < 10
                ? String.format(Locale.ROOT, "%.1f %s", rounded, UNITS[unit])
                : (long) Math.rint(rounded) + " " + UNITS[unit];
    }
}
