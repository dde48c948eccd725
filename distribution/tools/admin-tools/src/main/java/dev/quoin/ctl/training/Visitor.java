package dev.quoin.ctl.training;

import java.util.SplittableRandom;

/** A client of the temporary cluster, with one request under way at a time. */
interface Visitor extends AutoCloseable {

    /** Sends one request of each of its kinds. */
    void visit() throws Exception;

    @Override
    default void close() {}

    /** Returns a value of 16 bytes to 4 KiB, or now and then one that needs several frames and buffers. */
    static String value(SplittableRandom random) {
        int bytes = random.nextInt(100) == 0 ? 40_000 : 8 << random.nextInt(1, 9);
        return "v".repeat(bytes + random.nextInt(bytes));
    }
}
