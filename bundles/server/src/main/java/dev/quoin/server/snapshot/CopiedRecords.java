package dev.quoin.server.snapshot;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StateStore;
import dev.quoin.api.backend.StoreTxn;
import dev.quoin.api.jvm.Threshold;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A view of a bbolt file that copies each record of one bucket into a store while it is scanned. The key index is built in
 * that same scan, so the file is read once and the store not at all. Allows a single scan, over all records.
 */
final class CopiedRecords implements BackendSnapshot {

    private static final Logger LOG = LoggerFactory.getLogger(ImageImport.class);
    private static final int PAIRS_PER_LOG_LINE = 500_000;
    private static final long BYTES_PER_LOG_LINE = 256 << 20;

    // A transaction is on the heap until it ends.
    private static final Threshold PAIRS_PER_TXN = Threshold.count("import-records", 1_000);
    private static final Threshold BYTES_PER_TXN = Threshold.bytes("import-bytes", 1 << 20);

    private final BackendSnapshot image;
    private final StateStore store;
    private final Bucket copiedBucket;
    private boolean begun;
    private boolean ended;
    private long copied;

    CopiedRecords(BackendSnapshot image, StateStore store, Bucket copiedBucket) {
        this.image = image;
        this.store = store;
        this.copiedBucket = copiedBucket;
    }

    /** Number of records, all of which are in the store now. */
    long copied() {
        if (!ended) {
            throw new IllegalStateException("the records were not walked to their end");
        }
        return copied;
    }

    @Override
    public byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException {
        return image.get(bucket, key);
    }

    @Override
    public Cursor scan(Bucket bucket, byte[] from, byte @Nullable [] to) throws BackendException {
        if (bucket != copiedBucket || from.length > 0 || to != null || begun) {
            throw new IllegalStateException("records are copied by one walk over all of them");
        }
        begun = true;
        return new CopyingCursor(image.scan(bucket, from, null));
    }

    @Override
    public long count(Bucket bucket) throws BackendException {
        return image.count(bucket);
    }

    /** The caller closes the image. */
    @Override
    public void close() {}

    private final class CopyingCursor implements Cursor {

        private final Cursor source;
        private @Nullable StoreTxn txn;
        private long txnBytes;
        private long bytes;
        private long loggedBytes;
        private byte[] key = {};
        private byte[] value = {};

        CopyingCursor(Cursor source) {
            this.source = source;
        }

        @Override
        public boolean next() throws BackendException {
            if (!source.next()) {
                ended = true;
                endTxn();
                return false;
            }
            key = source.key();
            value = source.value();
            StoreTxn open = txn;
            if (open == null) {
                open = store.begin();
                txn = open;
            }
            if (copiedBucket == Bucket.KEY) {
                open.append(copiedBucket, key, value);
            } else {
                open.put(copiedBucket, key, value);
            }
            copied++;
            txnBytes += key.length + value.length;
            if (copied % PAIRS_PER_TXN.get() == 0 || txnBytes >= BYTES_PER_TXN.get()) {
                endTxn();
            }
            bytes += key.length + value.length;
            if (copied % PAIRS_PER_LOG_LINE == 0 || bytes - loggedBytes >= BYTES_PER_LOG_LINE) {
                loggedBytes = bytes;
                LOG.atInfo()
                        .addKeyValue("bucket", copiedBucket.etcdName())
                        .addKeyValue("pairs", copied)
                        .addKeyValue("bytes", bytes)
                        .log("importing database image");
            }
            return true;
        }

        @Override
        public byte[] key() {
            return key;
        }

        @Override
        public byte[] value() {
            return value;
        }

        @Override
        public void close() {
            endTxn();
            source.close();
        }

        private void endTxn() {
            StoreTxn open = txn;
            txn = null;
            txnBytes = 0;
            if (open != null) {
                open.end();
            }
        }
    }
}
