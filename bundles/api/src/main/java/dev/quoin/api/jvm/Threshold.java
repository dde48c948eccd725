package dev.quoin.api.jvm;

import java.util.SplittableRandom;
import java.util.function.LongSupplier;

/**
 * A size at which a bundle changes how it works, but not what it answers: for example, from building a response whole to sending it in
 * pieces. Quoin's tests replace these sizes with tiny ones, so that small inputs reach the code for large ones. A limit beyond which
 * a request is refused is not a threshold. This class is thread-safe.
 */
public final class Threshold {
    private static final long PROCESS_SEED = Long.getLong("quoin.test.threshold-seed", 0);
    private static final int TINY_BYTES_BITS = 11;
    private static final int TINY_COUNT_BITS = 4;

    private static volatile LongSupplier seeds = () -> PROCESS_SEED;

    private final String name;
    private final int value;
    private final int tinyBits;

    private Threshold(String name, int value, int tinyBits) {
        this.name = name;
        this.value = value;
        this.tinyBits = tinyBits;
    }

    /** Returns a threshold in bytes. Its user must work with every value from 1 to {@code value}. */
    public static Threshold bytes(String name, int value) {
        return new Threshold(name, value, TINY_BYTES_BITS);
    }

    /** Returns a threshold that counts items. Its user must work with every value from 1 to {@code value}. */
    public static Threshold count(String name, int value) {
        return new Threshold(name, value, TINY_COUNT_BITS);
    }

    /** Called by tests through reflection. The seed 0 selects the real values. */
    static void drawFrom(LongSupplier source) {
        seeds = source;
    }

    /** Returns the value, which does not change while a member runs. */
    public int get() {
        long seed = seeds.getAsLong();
        return seed == 0 ? value : draw(seed);
    }

    /** One threshold in four keeps its value, because a tiny one can hide the code behind another. */
    private int draw(long seed) {
        SplittableRandom random = new SplittableRandom(31 * seed + name.hashCode());
        return random.nextInt(4) == 0 ? value : Math.min(value, 1 + random.nextInt(2 << random.nextInt(tinyBits)));
    }
}
