package dev.quoin.backend.directory;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.BackendSnapshot;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.StoreFiles;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** An engine's state with its {@link SplitValue}s joined, and their pieces hidden. */
record JoinedSnapshot(BackendSnapshot state) implements BackendSnapshot {
    @Override
    public byte @Nullable [] get(Bucket bucket, byte[] key) throws BackendException {
        byte[] stored = state.get(bucket, key);
        return stored == null ? null : joined(bucket, key, stored);
    }

    @Override
    public int valueBytes(Bucket bucket, byte[] key) throws BackendException {
        int bytes = state.valueBytes(bucket, key);
        return SplitValue.isStub(bytes) ? SplitValue.of(bucket, key).length(state) : bytes;
    }

    private byte[] joined(Bucket bucket, byte[] key, byte[] stored) throws BackendException {
        return SplitValue.isStub(stored.length) ? SplitValue.of(bucket, key).read(state) : stored;
    }

    @Override
    public Cursor scan(Bucket bucket, byte[] from, byte @Nullable [] to) throws BackendException {
        byte[] reserved = SplitValue.firstReservedKey();
        boolean cut = bucket == Bucket.LOCAL && (to == null || Arrays.compareUnsigned(to, reserved) > 0);
        Cursor stored = state.scan(bucket, from, cut ? reserved : to);
        return new Cursor() {
            private byte[] value = {};

            @Override
            public boolean next() throws BackendException {
                if (!stored.next()) {
                    return false;
                }
                value = joined(bucket, stored.key(), stored.value());
                return true;
            }

            @Override
            public byte[] key() {
                return stored.key();
            }

            @Override
            public byte[] value() {
                return value;
            }

            @Override
            public void close() {
                stored.close();
            }
        };
    }

    @Override
    public Lengths lengths(Bucket bucket) throws BackendException {
        if (bucket == Bucket.LOCAL) {
            return BackendSnapshot.super.lengths(bucket);
        }
        Lengths stored = state.lengths(bucket);
        return new Lengths() {
            private int valueBytes;

            @Override
            public boolean next() throws BackendException {
                if (!stored.next()) {
                    return false;
                }
                int bytes = stored.valueBytes();
                valueBytes = SplitValue.isStub(bytes)
                        ? SplitValue.of(bucket, stored.key()).length(state)
                        : bytes;
                return true;
            }

            @Override
            public byte[] key() {
                return stored.key();
            }

            @Override
            public int valueBytes() {
                return valueBytes;
            }

            @Override
            public void close() {
                stored.close();
            }
        };
    }

    @Override
    public long count(Bucket bucket) throws BackendException {
        if (bucket != Bucket.LOCAL) {
            return state.count(bucket);
        }
        long reserved = SplitValue.all(state).values().stream()
                .mapToLong(pieces -> pieces + 1L)
                .sum();
        return state.count(bucket) - reserved;
    }

    /** None while there are split values, which the receiver may be too old to read; it gets a bbolt image instead. */
    @Override
    public @Nullable StoreFiles files() throws BackendException {
        return SplitValue.all(state).isEmpty() ? state.files() : null;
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
