package dev.quoin.mvcc;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.CorruptRecordException;
import dev.quoin.api.jvm.Threshold;
import dev.quoin.api.mvcc.IndexImage;
import dev.quoin.mvcc.index.IndexBlock;
import dev.quoin.mvcc.index.KeyIndex;
import dev.quoin.mvcc.index.StoredPast;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.zip.CRC32C;

/** An index as of one revision, written leaf by leaf beside its writer. The format is in {@code bundles/mvcc/FORMAT.md}. */
final class SavedIndex implements IndexImage {

    static final byte[] MAGIC = "quoin-index-4\n".getBytes(StandardCharsets.US_ASCII);

    static final int HEAD_BYTES = MAGIC.length + 2 * Long.BYTES;
    static final int BLOCK_HEAD_BYTES = 3 * Integer.BYTES;

    /** A block is closed after the leaf or the part of a history with which it reaches this size. */
    private static final Threshold BLOCK_BYTES = Threshold.bytes("index-block", 128 << 10);

    private final KeyIndex index;
    private final Revisions revisions;
    private final BackendSnapshot pinned;
    private final long revision;
    private final long compacted;
    private final CRC32C sum = new CRC32C();
    private boolean whole;

    /** @param pinned a snapshot of the store at the current revision */
    SavedIndex(KeyIndex index, Revisions revisions, BackendSnapshot pinned) {
        this.index = index;
        this.revisions = revisions;
        this.pinned = pinned;
        this.revision = revisions.current;
        this.compacted = revisions.compacted;
    }

    @Override
    public void writeTo(WritableByteChannel target) throws IOException {
        // A compaction that is under way has taken revisions from the index whose records the store still has.
        boolean finished = MetaKeys.revision(pinned, MetaKeys.finishedCompaction()) == compacted;
        ByteBuffer head =
                ByteBuffer.allocate(HEAD_BYTES).put(MAGIC).putLong(revision).putLong(compacted);
        sum.update(head.array());
        write(target, head);
        IndexBlock block = new IndexBlock();
        byte[] from = new byte[0];
        while (finished && (from != null || block.hasUnfinishedLeaf()) && revisions.compacted == compacted) {
            if (from == null || block.hasUnfinishedLeaf()) {
                block.continueLeaf();
            } else {
                from = index.save(from, revision, this::past, block);
            }
            if (block.size() >= BLOCK_BYTES.get()) {
                writeAndClear(target, block);
            }
        }
        if (block.size() > 0) {
            writeAndClear(target, block);
        }
        // An empty block ends the sequence.
        writeAndClear(target, block);
        whole = finished && revisions.compacted == compacted;
        write(target, ByteBuffer.allocate(1).put((byte) (whole ? 1 : 0)));
    }

    @Override
    public boolean reusable() {
        return whole;
    }

    private void writeAndClear(WritableByteChannel target, IndexBlock block) throws IOException {
        sum.update(block.bytes());
        write(
                target,
                ByteBuffer.allocate(BLOCK_HEAD_BYTES)
                        .putInt(block.size())
                        .putInt(~block.size())
                        .putInt((int) sum.getValue()));
        if (block.size() > 0) {
            target.write(block.bytes());
        }
        block.clear();
    }

    /**
     * Reads the create revision and version of a put from its record. The index no longer has them once the key has changed
     * again.
     */
    private StoredPast.Origin past(long main, int sub) throws BackendException {
        byte[] record = pinned.get(Bucket.KEY, RevisionKey.encode(main, sub, false));
        if (record == null) {
            throw new CorruptRecordException(Bucket.KEY, "there is no record of revision " + main + "." + sub);
        }
        RecordHead head = RecordHead.parse(record);
        return new StoredPast.Origin(head.created(), head.version());
    }

    private static void write(WritableByteChannel target, ByteBuffer bytes) throws IOException {
        target.write(bytes.flip());
    }
}
