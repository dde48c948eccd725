package dev.quoin.lib.log;

import java.io.IOException;
import java.util.function.LongFunction;

/**
 * Writes lines to one output, and counts those that are lost. Their number precedes the next line that the output takes. A log that
 * cannot be written is no reason to stop a member. One thread at a time may use this class.
 */
final class LineWriter {
    /** Writes all bytes, or throws after writing any number of them. */
    interface Output {
        void write(byte[] bytes) throws IOException;
    }

    private static final byte[] LINE_END = {'\n'};

    private final Output out;
    private final LongFunction<byte[]> gapLine;
    private long lost;

    /** Whether the last write failed, which may have left the start of a line. */
    private boolean torn;

    /** {@code gapLine} formats the line that reports a number of lost lines. */
    LineWriter(Output out, LongFunction<byte[]> gapLine) {
        this.out = out;
        this.gapLine = gapLine;
    }

    void write(byte[] line) {
        if (!reportGap(0) || !tryWrite(line)) {
            lost++;
        }
    }

    /** Adds lines that were dropped on their way here, and returns whether all losses have been reported. */
    boolean reportGap(long dropped) {
        lost += dropped;
        if (lost > 0 && tryWrite(gapLine.apply(lost))) {
            lost = 0;
        }
        return lost == 0;
    }

    private boolean tryWrite(byte[] line) {
        try {
            if (torn) {
                out.write(LINE_END);
            }
            out.write(line);
            torn = false;
        } catch (IOException e) {
            torn = true;
        }
        return !torn;
    }
}
