package dev.quoin.server.raft;

import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.log.LogSource;
import dev.quoin.api.raft.Entry;
import dev.quoin.api.shares.MemoryShare;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The terms, sizes and checksums of the committed entries after {@link #floor()}, without their data. The newest entries are in a
 * block that has not ended yet. Not thread-safe.
 */
final class EntryBlocks {

    /** Counted for each entry beside its data: about what it takes on the heap, and more than its record takes in the WAL. */
    static final int ENTRY_OVERHEAD_BYTES = 64;

    /** A block ends with the entry that reaches this size. */
    private static final Threshold BLOCK_BYTES = Threshold.bytes("log-block", 512 << 10);

    /** Beyond this many, the oldest is dropped. Each takes 64 bytes, so 2 MiB describe up to 16 GiB of entries. */
    static final int BLOCKS_MAX = (int) (MemoryShare.LOG_CHECKSUMS.bytes() / 64);

    private final int blockBytes = BLOCK_BYTES.get();
    private final List<EntryBlock> ended = new ArrayList<>();
    private long floor;
    private long floorTerm;
    private long last;
    private long lastTerm;
    private long bytes;

    // The block that has not ended.
    private final CRC32C crc = new CRC32C();
    private long openFirst;
    private long openBytesBefore;

    EntryBlocks(long index, long term) {
        restartAfter(index, term);
    }

    /** Drops all blocks. The next entry follows this one. */
    void restartAfter(long index, long term) {
        ended.clear();
        floor = index;
        floorTerm = term;
        last = index;
        lastTerm = term;
        beginBlock();
    }

    /** Adds the next committed entry. */
    void add(Entry entry) {
        if (entry.term() != lastTerm) {
            endBlock();
        }
        EntryBlock.digest(crc, entry);
        last = entry.index();
        lastTerm = entry.term();
        bytes += entry.size() + ENTRY_OVERHEAD_BYTES;
        if (bytes - openBytesBefore >= blockBytes) {
            endBlock();
        }
    }

    /** Ends the newest block, unless it is empty. */
    void endBlock() {
        if (last >= openFirst) {
            ended.add(new EntryBlock(lastTerm, openFirst, last, openBytesBefore, (int) crc.getValue()));
            beginBlock();
            if (ended.size() > BLOCKS_MAX) {
                dropTo(ended.get(0).last());
            }
        }
    }

    private void beginBlock() {
        crc.reset();
        openFirst = last + 1;
        openBytesBefore = bytes;
    }

    /** Raises the floor to an index, and drops the blocks that end at or before it. */
    void dropTo(long index) {
        if (index > floor && index <= last) {
            floorTerm = term(index);
            floor = index;
            ended.subList(0, firstThat(block -> block.last() > index)).clear();
        }
    }

    /** The index after which entries are supplied. */
    long floor() {
        return floor;
    }

    /** The index before the oldest block, which may begin below the floor. */
    long beforeOldest() {
        return firstIndexOf(0) - 1;
    }

    /** The term at an index from the floor on, and otherwise {@link LogSource#UNKNOWN_TERM}. */
    long term(long index) {
        if (index <= floor || index > last) {
            return index == floor ? floorTerm : LogSource.UNKNOWN_TERM;
        }
        EntryBlock block = blockOf(index);
        return block == null ? lastTerm : block.term();
    }

    /** The block with this entry, or null if it was dropped or has not ended. */
    @Nullable
    EntryBlock blockOf(long index) {
        int at = firstThat(block -> block.last() >= index);
        return at < ended.size() && ended.get(at).first() <= index ? ended.get(at) : null;
    }

    /** The lowest end of a block that leaves at most this many bytes after it, or else the highest end of a block. */
    long endLeaving(long bytesMax) {
        return firstIndexOf(firstThat(block -> bytes - block.bytesBefore() <= bytesMax)) - 1;
    }

    /** The highest end of a block at or before an index, or else {@link #beforeOldest()}. */
    long endUpTo(long index) {
        return firstIndexOf(firstThat(block -> block.last() > index)) - 1;
    }

    /** The size of the blocks that end after one index and at or before another. */
    long bytesBetween(long after, long upTo) {
        return bytesBefore(firstThat(block -> block.last() > upTo))
                - bytesBefore(firstThat(block -> block.last() > Math.min(after, upTo)));
    }

    private long firstIndexOf(int at) {
        return at < ended.size() ? ended.get(at).first() : openFirst;
    }

    private long bytesBefore(int at) {
        return at < ended.size() ? ended.get(at).bytesBefore() : openBytesBefore;
    }

    /** The place of the first block that passes a test which all later ones pass too, or the number of blocks. */
    private int firstThat(Predicate<EntryBlock> test) {
        int low = 0;
        int high = ended.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (test.test(ended.get(middle))) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return low;
    }
}
