package dev.quoin.server.raft;

import dev.quoin.api.raft.Entry;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * Consecutive committed entries of one term, which leave the heap together and are read back together.
 *
 * @param bytesBefore the size of all earlier blocks, also of those that were dropped
 * @param checksum that of the entries' types, lengths and data
 */
record EntryBlock(long term, long first, long last, long bytesBefore, int checksum) {

    /** Adds an entry to a block's checksum. */
    static void digest(CRC32C crc, Entry entry) {
        crc.update(entry.type().number());
        for (int rest = entry.size(); rest != 0; rest >>>= Byte.SIZE) {
            crc.update(rest);
        }
        crc.update(entry.data());
    }

    /** Whether these are the entries that the block was made of. */
    boolean matches(List<Entry> entries) {
        CRC32C crc = new CRC32C();
        long next = first;
        for (Entry entry : entries) {
            if (entry.index() != next++ || entry.term() != term) {
                return false;
            }
            digest(crc, entry);
        }
        return next == last + 1 && (int) crc.getValue() == checksum;
    }
}
