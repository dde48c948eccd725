package dev.quoin.itests.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.Base64;
import java.util.Random;
import java.util.stream.LongStream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.ArbitrarySupplier;

/** Seeds and damaged input for the tests of parsers. */
public final class Fuzz {
    private static final byte[] SPECIAL = "\0\1\177\200\201\204\377\n \"'\\%&=-,:[]{}()0".getBytes(ISO_8859_1);

    private Fuzz() {}

    /**
     * The seeds of a property, each of which jqwik runs once: 10, or 1,000 with {@code -Dfull}. Half are fixed, and half
     * belong to the commit. {@code -Dseed} runs only that one.
     */
    public static final class Seeds implements ArbitrarySupplier<Long> {
        @Override
        public Arbitrary<Long> get() {
            Long one = Long.getLong("seed");
            if (one != null) {
                return Arbitraries.just(one);
            }
            int half = System.getProperty("full", "no").equals("no") ? 5 : 500;
            long base = dev.quoin.itests.support.Seeds.commit().hashCode() * 10_000L + half;
            return Arbitraries.of(LongStream.concat(LongStream.range(0, half), LongStream.range(base, base + half))
                    .boxed()
                    .toList());
        }
    }

    /** The same, but without {@code -Dfull} all ten are fixed: for comparisons with a program that has quirks of its own. */
    public static final class FixedSeeds implements ArbitrarySupplier<Long> {
        @Override
        public Arbitrary<Long> get() {
            return System.getProperty("seed") == null
                            && System.getProperty("full", "no").equals("no")
                    ? Arbitraries.of(LongStream.range(0, 10).boxed().toList())
                    : new Seeds().get();
        }
    }

    /** Up to {@code lengthMax} random bytes, half of them of the kind that formats give a meaning. */
    public static byte[] bytes(Random random, int lengthMax) {
        byte[] bytes = new byte[random.nextInt(lengthMax + 1)];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = random.nextBoolean() ? SPECIAL[random.nextInt(SPECIAL.length)] : (byte) random.nextInt();
        }
        return bytes;
    }

    /** Valid input after one to three edits; one time in ten, random bytes instead. */
    public static byte[] mutate(Random random, byte[] valid) {
        if (random.nextInt(10) == 0) {
            return bytes(random, 64);
        }
        byte[] input = valid;
        for (int edits = 1 + random.nextInt(3); edits > 0 && input.length > 0; edits--) {
            input = edit(random, input);
        }
        return input;
    }

    private static byte[] edit(Random random, byte[] input) {
        int at = random.nextInt(input.length);
        int from = random.nextInt(input.length);
        return switch (random.nextInt(10)) {
            case 0 -> Arrays.copyOf(input, at);
            case 1 -> splice(input, at, random.nextInt(16), new byte[0]);
            case 2, 3 ->
                splice(
                        input,
                        at,
                        0,
                        Arrays.copyOfRange(input, from, Math.min(input.length, from + random.nextInt(32))));
            case 4, 5 -> splice(input, at, random.nextInt(3), bytes(random, 2));
            case 6 -> splice(input, at, 1, new byte[] {SPECIAL[random.nextInt(SPECIAL.length)]});
            default -> splice(input, at, 1, new byte[] {(byte) (input[at] ^ (1 << random.nextInt(8)))});
        };
    }

    private static byte[] splice(byte[] input, int at, int removed, byte[] inserted) {
        int rest = Math.min(input.length, at + removed);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(input, 0, at);
        out.writeBytes(inserted);
        out.write(input, rest, input.length - rest);
        return out.toByteArray();
    }

    /** A PEM file of one block, with damage either in its text or in the DER bytes within. */
    public static byte[] mutatePem(Random random, String pem) {
        if (random.nextInt(4) == 0) {
            return mutate(random, pem.getBytes(ISO_8859_1));
        }
        int from = pem.indexOf('\n', pem.lastIndexOf("-----BEGIN")) + 1;
        int to = pem.lastIndexOf("-----END");
        byte[] der = mutate(random, Base64.getMimeDecoder().decode(pem.substring(from, to)));
        return (pem.substring(0, from) + Base64.getMimeEncoder().encodeToString(der) + "\n" + pem.substring(to))
                .getBytes(ISO_8859_1);
    }
}
