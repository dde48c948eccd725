package dev.quoin.server.providers;

import static java.util.Objects.requireNonNull;

import dev.quoin.api.raft.Entry;
import java.util.zip.CRC32C;

/** What a member's providers held at the start or the end of a run. The next providers must find at least that. */
public record Holdings(Log log, State state) {

    static final Holdings NONE = new Holdings(new Log(0, 0, 0, 0, 0), new State(0, false, 0, 0));

    public Holdings {
        requireNonNull(log);
        requireNonNull(state);
    }

    /** The last entry of the log, with the CRC-32C of its data, and the hard state's term and vote. */
    public record Log(long index, long entryTerm, long checksum, long term, long vote) {
        static long checksum(Entry entry) {
            CRC32C crc = new CRC32C();
            crc.update(entry.data());
            return crc.getValue();
        }
    }

    /**
     * The revisions of the keys and of the users.
     *
     * @param index an index by which both were reached
     * @param durable whether the store keeps them without a replay of the log
     */
    public record State(long index, boolean durable, long revision, long authRevision) {}
}
