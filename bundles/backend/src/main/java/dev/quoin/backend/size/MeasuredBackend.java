package dev.quoin.backend.size;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.DamagedStoreException;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.WriteBatch;
import java.util.Arrays;
import java.util.Optional;

/**
 * Keeps the {@link Sizes} of an engine's store as batches are applied, and stores them with each batch in a {@link SizeRecord} and an
 * {@link Inventory}, which its snapshots hide. A batch must have at most one operation for each key.
 *
 * <p>The records are counted whenever an engine opens the store. If some are missing at a start, the member rebuilds
 * the store. If they are missing after an update of the engine, it rolls the update back before it writes to the store.
 */
public final class MeasuredBackend extends ForwardingBackend {

    private SizeRecord record;
    private Inventory inventory;
    private CompactionLag lag;
    private volatile Sizes sizes;

    private MeasuredBackend(Backend engine, SizeRecord record, Inventory inventory, CompactionLag lag, Sizes sizes) {
        super(engine);
        this.record = record;
        this.inventory = inventory;
        this.lag = lag;
        this.sizes = sizes;
    }

    /**
     * Takes over an open engine, without writing to it.
     *
     * @param syncedBatches the number of batches that the store is known to have had; 0 if an earlier release may have written it
     *     since, which leaves the inventory out of date
     * @throws DamagedStoreException if the store has less than it had
     */
    public static MeasuredBackend wrap(Backend engine, long syncedBatches) throws BackendException {
        try (BackendSnapshot state = engine.snapshot()) {
            SizeRecord stored = SizeRecord.read(state);
            SizeRecord record =
                    stored != null && stored.describes(state) ? stored : SizeRecord.count(state, Bucket.KEY);
            if (stored != null && stored.exceeds(record)) {
                throw lost(Inventory.difference(Bucket.KEY, record.revisions, stored.revisions));
            }
            Inventory found = new Inventory();
            found.hasLastRevision = record.revisions > 0 && state.valueBytes(Bucket.KEY, record.lastRevision) >= 0;
            long inUse = 0;
            for (Bucket bucket : Bucket.values()) {
                if (bucket.inImages()) {
                    SizeRecord counted = bucket == Bucket.KEY ? record : SizeRecord.count(state, bucket);
                    inUse += counted.revisionBytes;
                    found.add(bucket, counted.revisions);
                }
            }
            Inventory expected = Inventory.decode(state.get(Bucket.LOCAL, Inventory.KEY));
            found.batches = expected == null ? 0 : expected.batches;
            if (found.batches < syncedBatches) {
                throw lost("it has " + found.batches + " of the " + syncedBatches + " batches that were synced");
            }
            Optional<String> difference =
                    expected == null || syncedBatches == 0 ? Optional.empty() : expected.difference(found);
            if (difference.isPresent()) {
                throw lost(difference.get());
            }
            return new MeasuredBackend(
                    engine, record, found, CompactionLag.of(state), new Sizes(inUse, Math.max(inUse, record.total)));
        }
    }

    private static DamagedStoreException lost(String finding) {
        return new DamagedStoreException("the store does not hold what was written to it: " + finding);
    }

    /** Returns the number of batches that the store has taken. Only the thread that applies them may call this. */
    public long batches() {
        return inventory.batches;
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
            inventory = measured.inventoryAfter;
            lag = measured.lagAfter;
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

    /** A batch, and then the records that describe its result. An engine may replay it more than once. */
    private final class MeasuredBatch implements WriteBatch {
        private final WriteBatch batch;
        private final BackendSnapshot before;
        private SizeRecord recordAfter = record;
        private Inventory inventoryAfter = inventory;
        private CompactionLag lagAfter = lag;
        private Sizes sizesAfter = sizes;

        MeasuredBatch(WriteBatch batch, BackendSnapshot before) {
            this.batch = batch;
            this.before = before;
        }

        @Override
        public int size() {
            return batch.size() + 2;
        }

        @Override
        public void replay(Visitor out) throws BackendException {
            Tally tally = new Tally(before, out);
            batch.replay(tally);
            lagAfter = lag.next(tally.compactions, sizes.total());
            sizesAfter = new Sizes(tally.inUse, Math.max(tally.inUse, lag.lasting(sizes.total())));
            byte[] last = tally.revisions == 0 ? new byte[0] : tally.lastRevision.clone();
            recordAfter = new SizeRecord(sizesAfter.total(), tally.revisionBytes, tally.revisions, last);
            inventoryAfter = tally.held;
            out.put(Bucket.LOCAL, Inventory.KEY, inventoryAfter.encode());
            out.put(Bucket.LOCAL, SizeRecord.KEY, recordAfter.encode());
        }
    }

    /** Passes operations on, and adds up what they change. */
    private final class Tally implements WriteBatch.Visitor {
        private final BackendSnapshot before;
        private final WriteBatch.Visitor out;
        private final Inventory held = inventory.next();
        private CompactionLag compactions = lag;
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
                // The hidden records may sort after it.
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
            if (bucket == Bucket.META) {
                compactions = compactions.with(key, value);
            }
            if (bucket == Bucket.KEY && Arrays.compareUnsigned(key, lastRevision) >= 0) {
                lastRevision = key;
                held.hasLastRevision = true;
            }
        }

        private void removed(Bucket bucket, byte[] key) throws BackendException {
            int storedBytes = bucket.inImages() ? before.valueBytes(bucket, key) : -1;
            if (storedBytes >= 0) {
                change(bucket, -1, -SizeRecord.bytes(key, storedBytes));
            }
            if (bucket == Bucket.KEY && Arrays.equals(key, lastRevision)) {
                held.hasLastRevision = false;
            }
        }

        private void change(Bucket bucket, int records, long bytes) {
            inUse += bytes;
            held.add(bucket, records);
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
