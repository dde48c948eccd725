package dev.quoin.backend.xodus;

import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import jetbrains.exodus.log.Log;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells a lost file of the log from those that the cleaner has deleted. Xodus accepts any gap between its files, and only a walk of
 * all live nodes shows whether one is missing.
 *
 * <p>The file {@code quoin.gaps} spares that walk: it holds the number of absent files that are known not to be needed. It is never
 * evidence of damage, so it need not be durable, and a release that does not update it may use the store.
 */
final class LogGaps {

    static final String FILE = "quoin.gaps";

    private static final Logger LOG = LoggerFactory.getLogger(LogGaps.class);

    private LogGaps() {}

    /** Runs {@code readLiveNodes}, which throws for a lost file, unless the absent files are accounted for. */
    static void verify(Log log, Runnable readLiveNodes) {
        long absent = absent(log);
        if (absent > 0 && !isRecorded(log, absent)) {
            readLiveNodes.run();
            record(log);
        }
    }

    /** Records that no absent file is needed. A file that is lost while the log is open does not count as absent. */
    static void record(Log log) {
        try (OutputStream out = new FileOutputStream(file(log))) {
            out.write(encode(absent(log)));
        } catch (IOException e) {
            LOG.warn("cannot write {}, so the next start reads the whole store: {}", file(log), e.getMessage());
        }
    }

    private static boolean isRecorded(Log log, long absent) {
        byte[] expected = encode(absent);
        try (InputStream in = new FileInputStream(file(log))) {
            return Arrays.equals(in.readNBytes(expected.length), expected);
        } catch (IOException e) {
            return false;
        }
    }

    private static long absent(Log log) {
        long[] files = log.getAllFileAddresses();
        return Arrays.stream(files).max().orElse(0) / log.getFileLengthBound() + 1 - files.length;
    }

    private static byte[] encode(long absent) {
        return (absent + "\n").getBytes(StandardCharsets.US_ASCII);
    }

    private static String file(Log log) {
        return Path.of(log.getLocation(), FILE).toString();
    }
}
