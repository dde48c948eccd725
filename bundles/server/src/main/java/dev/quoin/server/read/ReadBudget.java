package dev.quoin.server.read;

import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.server.Reply;

/** The limits of the first pass over a {@link LazyResponse}: time, in slices, and the memory that the reply grants. */
final class ReadBudget {
    /** Bytes read after which other reads get their turn: a few milliseconds. */
    private static final Threshold SLICE_BYTES = Threshold.bytes("read-slice", 4 << 20);

    /** The fixed cost of reading a key-value, as the number of bytes that take as long to read. */
    private static final int READ_COST_BYTES = 1024;

    /** Heap of a key-value beside its bytes. */
    private static final int OBJECT_BYTES = 160;

    /** Memory that a response may take without a reservation; less than the call itself takes. */
    private static final Threshold FREE_BYTES = Threshold.bytes("unreserved-response", 1024);

    private final Reply<?> reply;
    private long sliceBytes;
    private long keptBytes;
    private long grantedBytes = FREE_BYTES.get();
    private long listedBytes;
    private boolean keeping = true;

    ReadBudget(Reply<?> reply) {
        this.reply = reply;
    }

    void beginSlice() {
        sliceBytes = 0;
    }

    void read(int bytes) {
        sliceBytes += (long) bytes + READ_COST_BYTES;
    }

    boolean sliceEnded() {
        return sliceBytes >= SLICE_BYTES.get();
    }

    /** Adds a key-value to the response, and returns whether it may stay in memory. After the first false none may. */
    boolean keep(int bytes) {
        listedBytes += bytes;
        keptBytes += (long) bytes + OBJECT_BYTES;
        if (keeping && keptBytes > grantedBytes) {
            grantedBytes = keptBytes + keptBytes / 4;
            keeping = reply.reserve(grantedBytes);
        }
        return keeping;
    }

    /** Stops keeping early if this many more bytes would send the response in pieces: what is kept until then is read twice. */
    void expect(long bytes) {
        keeping = keeping && (bytes == 0 || !reply.prefersPieces(keptBytes + bytes));
    }

    /** Whether all key-values so far were kept. */
    boolean keeping() {
        return keeping;
    }

    /** The heap that all key-values so far take, or would take. */
    long keptBytes() {
        return keptBytes;
    }

    /** Encoded length of all key-values so far. */
    long listedBytes() {
        return listedBytes;
    }
}
