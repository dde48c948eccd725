package dev.quoin.backend.size;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreFiles;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An engine's state without its {@link SizeRecord} and its {@link Inventory}, so that a copy of the state computes its own. */
record WithoutSizeRecord(BackendSnapshot state) implements BackendSnapshot {
    private static final List<byte[]> HIDDEN = List.of(SizeRecord.KEY, Inventory.KEY);

    private static boolean hides(Bucket bucket, byte[] key) {
        return bucket == Bucket.LOCAL && HIDDEN.stream().anyMatch(hidden -> Arrays.equals(hidden, key));
    }

    @Override
    public byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException {
        return hides(bucket, key) ? null : state.get(bucket, key);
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
                while (stored.next()) {
                    if (!hides(bucket, stored.key())) {
                        return true;
                    }
                }
                return false;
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
        long count = state.count(bucket);
        for (byte[] key : HIDDEN) {
            count -= bucket == Bucket.LOCAL && state.get(bucket, key) != null ? 1 : 0;
        }
        return count;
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
