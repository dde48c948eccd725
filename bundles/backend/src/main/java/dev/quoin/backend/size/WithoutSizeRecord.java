package dev.quoin.backend.size;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreFiles;
import org.jspecify.annotations.Nullable;

/** An engine's state without its {@link SizeRecord}, so that a copy of the state computes its own sizes. */
record WithoutSizeRecord(BackendSnapshot state) implements BackendSnapshot {
    @Override
    public byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException {
        return SizeRecord.is(bucket, key) ? null : state.get(bucket, key);
    }

    @Override
    public Cursor scan(Bucket bucket, byte[] from, byte @Nullable [] to) throws BackendException {
        Cursor stored = state.scan(bucket, from, to);
        if (bucket != Bucket.LOCAL) {
            return stored;
        }
        return new Cursor() {
            @Override
            public boolean next() throws BackendException {
                return stored.next() && (!SizeRecord.is(bucket, stored.key()) || stored.next());
            }

            @Override
            public byte[] key() {
                return stored.key();
            }

            @Override
            public byte[] value() {
                return stored.value();
            }

            @Override
            public void close() {
                stored.close();
            }
        };
    }

    @Override
    public Lengths lengths(Bucket bucket) throws BackendException {
        return bucket == Bucket.LOCAL ? BackendSnapshot.super.lengths(bucket) : state.lengths(bucket);
    }

    @Override
    public long count(Bucket bucket) throws BackendException {
        boolean hides = bucket == Bucket.LOCAL && state.get(bucket, SizeRecord.KEY) != null;
        return state.count(bucket) - (hides ? 1 : 0);
    }

    @Override
    public @Nullable StoreFiles files() throws BackendException {
        return state.files();
    }

    @Override
    public void forgetCached() throws BackendException {
        state.forgetCached();
    }

    @Override
    public void close() {
        state.close();
    }
}
