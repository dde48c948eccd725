package dev.quoin.backend.size;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.WriteBatch;
import java.util.Arrays;

/**
 * Keeps the {@link Sizes} of an engine's store as batches are applied, and stores them with each batch in a {@link SizeRecord},
 * which its snapshots hide. A batch must have at most one operation for each key.
 */
public final class MeasuredBackend extends ForwardingBackend {

    private SizeRecord record;
    private volatile Sizes sizes;

    private MeasuredBackend(Backend engine, SizeRecord record, Sizes sizes) {
        super(engine);
        this.record = record;
        this.sizes = sizes;
    }

    /** Takes over an open engine. */
    public static MeasuredBackend wrap(Backend engine) throws BackendException {
        try (BackendSnapshot state = engine.snapshot()) {
            SizeRecord record = SizeRecord.of(state);
            long inUse = record.revisionBytes;
            for (Bucket bucket : Bucket.values()) {
                if (bucket.inImages() && bucket != Bucket.KEY) {
                    inUse += SizeRecord.count(state, bucket).revisionBytes;
                }
            }
            return new MeasuredBackend(engine, record, new Sizes(inUse, Math.max(inUse, record.total)));
        }
    }

    /** The sizes after the last batch. Any thread. */
    public Sizes sizes() {
        return sizes;
    }

    /** Lowers the total size to the size in use: the files of another member's store bring that member's total size along. */
    public void resetTotal() throws BackendException {
        if (sizes.total() > sizes.inUse()) {
            sizes = new Sizes(sizes.inUse(), sizes.inUse());
            apply(new EmptyBatch(), Durability.BUFFERED);
        }
    }

    @Override
    public void apply(WriteBatch batch, Durability durability) throws BackendException {
        try (BackendSnapshot before = engine.snapshot()) {
            MeasuredBatch measured = new MeasuredBatch(batch, before);
            engine.apply(measured, durability);
            record = measured.recordAfter;
            sizes = measured.sizesAfter;
        }
    }

    @Override
    public BackendSnapshot snapshot() throws BackendException {
        return new WithoutSizeRecord(engine.snapshot());
    }

    @Override
    public long sizeInUse() {
        return sizes.inUse();
    }

    /** A batch, and then the record that describes its result. An engine may replay it more than once. */
    private final class MeasuredBatch implements WriteBatch {
        private final WriteBatch batch;
        private final BackendSnapshot before;
        private SizeRecord recordAfter = record;
        private Sizes sizesAfter = sizes;

        MeasuredBatch(WriteBatch batch, BackendSnapshot before) {
            this.batch = batch;
            this.before = before;
        }

        @Override
        public int size() {
            return batch.size() + 1;
        }

        @Override
        public void replay(Visitor out) throws BackendException {
            Tally tally = new Tally(before, out);
            batch.replay(tally);
            sizesAfter = sizes.with(tally.inUse);
            byte[] last = tally.revisions == 0 ? new byte[0] : tally.lastRevision.clone();
            recordAfter = new SizeRecord(sizesAfter.total(), tally.revisionBytes, tally.revisions, last);
            out.put(Bucket.LOCAL, SizeRecord.KEY, recordAfter.encode());
        }
    }

    /** Passes operations on, and adds up what they change. */
    private final class Tally implements WriteBatch.Visitor {
        private final BackendSnapshot before;
        private final WriteBatch.Visitor out;
        private long inUse = sizes.inUse();
        private long revisionBytes = record.revisionBytes;
        private long revisions = record.revisions;
        private byte[] lastRevision = record.lastRevision;

        Tally(BackendSnapshot before, WriteBatch.Visitor out) {
            this.before = before;
            this.out = out;
        }

        @Override
        public void put(Bucket bucket, byte[] key, byte[] value) throws BackendException {
            removed(bucket, key);
            added(bucket, key, value);
            out.put(bucket, key, value);
        }

        @Override
        public void append(Bucket bucket, byte[] key, byte[] value) throws BackendException {
            if (bucket == Bucket.LOCAL) {
                // The hidden record may sort after it.
                out.put(bucket, key, value);
            } else {
                added(bucket, key, value);
                out.append(bucket, key, value);
            }
        }

        @Override
        public void delete(Bucket bucket, byte[] key) throws BackendException {
            removed(bucket, key);
            out.delete(bucket, key);
        }

        private void added(Bucket bucket, byte[] key, byte[] value) {
            if (bucket.inImages()) {
                change(bucket, 1, SizeRecord.bytes(key, value.length));
            }
            if (bucket == Bucket.KEY && Arrays.compareUnsigned(key, lastRevision) > 0) {
                lastRevision = key;
            }
        }

        private void removed(Bucket bucket, byte[] key) throws BackendException {
            int storedBytes = bucket.inImages() ? before.valueBytes(bucket, key) : -1;
            if (storedBytes >= 0) {
                change(bucket, -1, -SizeRecord.bytes(key, storedBytes));
            }
        }

        private void change(Bucket bucket, int records, long bytes) {
            inUse += bytes;
            if (bucket == Bucket.KEY) {
                revisions += records;
                revisionBytes += bytes;
            }
        }
    }

    private record EmptyBatch() implements WriteBatch {
        @Override
        public int size() {
            return 0;
        }

        @Override
        public void replay(Visitor visitor) {}
    }
}
