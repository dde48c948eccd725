package dev.quoin.itests.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.management.ThreadMXBean;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Base64;
import java.util.Random;

/** Damaged input for the {@link Seeded} tests of parsers. */
public final class Fuzz {
    private static final byte[] SPECIAL = "\0\1\177\200\201\204\377\n \"'\\%&=-,:[]{}()0".getBytes(ISO_8859_1);

    private static final long ALLOCATED_BYTES_MAX = 64 << 20;
    private static final int SHOWN_BYTES_MAX = 1_000;
    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

    private Fuzz() {}

    /**
     * Gives input to a parser, which may accept it or throw {@code refusal} with a message. Fails if it throws anything else, or
     * allocates far more than any small input needs.
     *
     * @return whether the input was accepted
     */
    public static boolean accepts(byte[] input, Class<? extends Exception> refusal, Parser parser) {
        long before = THREADS.getCurrentThreadAllocatedBytes();
        boolean accepted = true;
        try {
            parser.parse(input);
        } catch (Exception | Error e) {
            if (!refusal.isInstance(e)
                    || e.getMessage() == null
                    || e.getMessage().isBlank()) {
                throw new AssertionError(e + " for " + show(input), e);
            }
            accepted = false;
        }
        long allocated = THREADS.getCurrentThreadAllocatedBytes() - before;
        if (allocated > ALLOCATED_BYTES_MAX) {
            throw new AssertionError(allocated + " bytes were allocated for " + show(input));
        }
        return accepted;
    }

    /** The code under test, with any assertions on what it has read. */
    @FunctionalInterface
    public interface Parser {
        void parse(byte[] input) throws Exception;
    }

    private static String show(byte[] input) {
        StringBuilder text = new StringBuilder(input.length + " bytes: ");
        for (int i = 0; i < Math.min(input.length, SHOWN_BYTES_MAX); i++) {
            text.append(input[i] >= ' ' ? Character.toString(input[i]) : "\\x%02x".formatted(input[i]));
        }
        return text.toString();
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
