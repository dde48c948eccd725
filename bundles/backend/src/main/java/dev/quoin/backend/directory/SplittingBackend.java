package dev.quoin.backend.directory;

import dev.quoin.api.backend.Backend;
import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.Durability;
import dev.quoin.api.backend.WriteBatch;
import dev.quoin.backend.size.ForwardingBackend;
import java.util.Map;

/**
 * Lets an engine hold values above its {@link Backend#valueBytesMax()}, by storing them in pieces. Other values are stored
 * unchanged. The layout is described in {@link SplitValue}.
 */
final class SplittingBackend extends ForwardingBackend {
    private static final int PIECE_BYTES_MAX = 1 << 20;

    private final int wholeBytesMax;

    /** The split values in the engine, with their numbers of pieces. There are few, since each is large. */
    private final Map<SplitValue, Integer> split;

    private SplittingBackend(Backend engine, Map<SplitValue, Integer> split) {
        super(engine);
        this.wholeBytesMax = engine.valueBytesMax();
        this.split = split;
    }

    /** Takes over an open engine. */
    static Backend wrap(Backend engine) throws BackendException {
        try (BackendSnapshot state = engine.snapshot()) {
            // An earlier version of the engine may have had a limit.
            Map<SplitValue, Integer> split = SplitValue.all(state);
            return split.isEmpty() && engine.valueBytesMax() == Integer.MAX_VALUE
                    ? engine
                    : new SplittingBackend(engine, split);
        }
    }

    @Override
    public void apply(WriteBatch batch, Durability durability) throws BackendException {
        engine.apply(new SplitBatch(batch), durability);
    }

    @Override
    public BackendSnapshot snapshot() throws BackendException {
        return new JoinedSnapshot(engine.snapshot());
    }

    /** A value's stub, header and pieces change in one batch, and so atomically. */
    private final class SplitBatch implements WriteBatch {
        private final WriteBatch batch;

        SplitBatch(WriteBatch batch) {
            this.batch = batch;
        }

        @Override
        public int size() {
            return batch.size();
        }

        @Override
        public void replay(Visitor out) throws BackendException {
            batch.replay(new Visitor() {
                @Override
                public void put(Bucket bucket, byte[] key, byte[] value) throws BackendException {
                    deletePieces(out, bucket, key);
                    out.put(bucket, key, stored(out, bucket, key, value));
                }

                @Override
                public void append(Bucket bucket, byte[] key, byte[] value) throws BackendException {
                    if (bucket == Bucket.LOCAL) {
                        // Pieces sort after it.
                        put(bucket, key, value);
                    } else {
                        out.append(bucket, key, stored(out, bucket, key, value));
                    }
                }

                @Override
                public void delete(Bucket bucket, byte[] key) throws BackendException {
                    deletePieces(out, bucket, key);
                    out.delete(bucket, key);
                }
            });
        }

        /** The value itself, or its stub once the pieces are written. */
        private byte[] stored(Visitor out, Bucket bucket, byte[] key, byte[] value) throws BackendException {
            if (value.length <= wholeBytesMax) {
                return value;
            }
            SplitValue name = SplitValue.of(bucket, key);
            split.put(name, name.write(out, value, Math.min(PIECE_BYTES_MAX, wholeBytesMax)));
            return SplitValue.stub();
        }

        private void deletePieces(Visitor out, Bucket bucket, byte[] key) throws BackendException {
            if (!split.isEmpty()) {
                SplitValue name = SplitValue.of(bucket, key);
                Integer pieces = split.remove(name);
                if (pieces != null) {
                    name.delete(out, pieces);
                }
            }
        }
    }
}
