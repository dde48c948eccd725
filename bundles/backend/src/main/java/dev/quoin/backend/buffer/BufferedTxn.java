package dev.quoin.backend.buffer;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreTxn;

/**
 * The one open transaction. Its thread holds the queue's lock.
 *
 * <p>An aborted transaction fails the store, so that nothing of it is stored.
 */
public final class BufferedTxn implements StoreTxn {

    /** A transaction spills whenever it has appended this many records, or {@link #SPILL_BYTES}. */
    private static final int SPILL_RECORDS = 10_000;

    private static final long SPILL_BYTES = Batching.BYTES_MAX / 2;

    private final BatchQueue queue;
    private WriteBuffer buffer;
    private int appendedRecords;
    private long appendedBytes;
    private boolean ended;

    public BufferedTxn(BatchQueue queue, WriteBuffer buffer) {
        this.queue = queue;
        this.buffer = buffer;
    }

    @Override
    public void put(Bucket bucket, byte[] key, byte[] value) {
        checkOpen();
        buffer.put(bucket, key, value);
    }

    @Override
    public void append(Bucket bucket, byte[] key, byte[] value) {
        checkOpen();
        buffer.append(bucket, key, value);
        appendedRecords++;
        appendedBytes += value.length;
    }

    @Override
    public void spill() throws BackendException {
        checkOpen();
        if ((appendedRecords >= SPILL_RECORDS || appendedBytes >= SPILL_BYTES) && buffer.columnIsGreatest()) {
            appendedRecords = 0;
            appendedBytes = 0;
            buffer = queue.spill();
        }
    }

    @Override
    public void delete(Bucket bucket, byte[] key) {
        checkOpen();
        buffer.delete(bucket, key);
    }

    @Override
    public void end() {
        checkOpen();
        ended = true;
        queue.leave();
    }

    @Override
    public void abort(Throwable cause) {
        checkOpen();
        ended = true;
        queue.abort(new BackendException("a transaction was aborted: " + cause, cause));
    }

    private void checkOpen() {
        if (ended || !queue.inTransaction()) {
            throw new IllegalStateException(
                    ended ? "the transaction has ended" : "the transaction belongs to another thread");
        }
    }
}
