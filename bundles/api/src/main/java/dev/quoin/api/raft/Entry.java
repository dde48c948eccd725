package dev.quoin.api.raft;

import java.util.Arrays;

/**
 * An entry of the replicated log (paper §5.3). Raft guarantees that entries with the same index and term are identical.
 *
 * @param type the kind of payload
 * @param term the term of the leader that made the entry, from 1
 * @param index the position in the log, from 1
 * @param data the payload, which is not copied and must not be changed
 */
@SuppressWarnings("ArrayRecordComponent") // payloads stay one array from the wire to the log and to peers
public record Entry(EntryType type, long term, long index, byte[] data) {

    private static final byte[] NO_DATA = {};

    /** Creates an entry without data, such as a new leader appends at the start of its term. */
    public static Entry empty(long term, long index) {
        return new Entry(EntryType.NORMAL, term, index, NO_DATA);
    }

    /** Returns the length of the payload in bytes, on which the size limits of {@link RaftConfig} are based. */
    public int size() {
        return data.length;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Entry that
                && type == that.type
                && term == that.term
                && index == that.index
                && Arrays.equals(data, that.data);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(index * 31 + term);
    }

    @Override
    public String toString() {
        return term + "/" + index + " " + type + " " + data.length + "B";
    }
}
