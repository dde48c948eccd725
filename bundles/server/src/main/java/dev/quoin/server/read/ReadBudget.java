package dev.quoin.server.read;

import dev.quoin.api.server.Reply;

/** What the first pass over an answer may use: time, in slices, and the memory that the reply grants. */
final class ReadBudget {
    /** Bytes read after which other reads get their turn: a few milliseconds. */
    private static final long SLICE_BYTES = 4 << 20;

    /** What reading a key-value costs beside its bytes, in bytes that take as long. */
    private static final int READ_COST_BYTES = 1024;

    /** Heap of a key-value beside its bytes. */
    private static final int OBJECT_BYTES = 160;

    /** Memory that a response may take without asking: less than its call takes anyway. */
    private static final int FREE_BYTES = 1024;

    private final Reply<?> reply;
    private long sliceBytes;
    private long keptBytes;
    private long grantedBytes = FREE_BYTES;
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
        return sliceBytes >= SLICE_BYTES;
    }

    /** Counts a key-value of the response; whether it may stay in memory. After the first refusal none may. */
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
        keeping = keeping && !reply.prefersPieces(keptBytes + bytes);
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
