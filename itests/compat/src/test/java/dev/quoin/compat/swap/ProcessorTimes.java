package dev.quoin.compat.swap;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.LongStream;

/**
 * Hundredths of a second of all processors since the machine began, as Linux counts them. Where nobody counts, there are none.
 *
 * @param stolen those in which this machine had work and its host ran another one
 */
record ProcessorTimes(long all, long stolen) {

    private static final Path COUNTERS = Path.of("/proc/stat");
    private static final int TIMES = 8;
    private static final int STOLEN = 7;

    static ProcessorTimes now() throws IOException {
        if (!Files.exists(COUNTERS)) {
            return new ProcessorTimes(0, 0);
        }
        long[] times = Arrays.stream(Files.readAllLines(COUNTERS).get(0).split(" +"))
                .skip(1)
                .limit(TIMES)
                .mapToLong(Long::parseLong)
                .toArray();
        return new ProcessorTimes(LongStream.of(times).sum(), times[STOLEN]);
    }

    double percentStolenSince(ProcessorTimes before) {
        return 100.0 * (stolen - before.stolen) / Math.max(1, all - before.all);
    }
}
