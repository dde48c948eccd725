package dev.quoin.limits;

import dev.quoin.rpc.mvccpb.KeyValue;

/** A number of keys, and the bytes of these keys and their values. Negative in a change that frees some. */
record Size(long keys, long bytes) {
    static final Size ZERO = new Size(0, 0);

    static Size of(KeyValue keyValue) {
        return new Size(1, (long) keyValue.getKey().size() + keyValue.getValue().size());
    }

    Size plus(Size other) {
        return new Size(keys + other.keys, bytes + other.bytes);
    }

    Size minus(Size other) {
        return new Size(keys - other.keys, bytes - other.bytes);
    }

    /** The larger number of keys, and the larger number of bytes. */
    Size max(Size other) {
        return new Size(Math.max(keys, other.keys), Math.max(bytes, other.bytes));
    }
}
