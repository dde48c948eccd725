package com.example.journal;

import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.WriteBatch;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** A batch as bytes: for each operation the bucket, the key, and the value or -1 for a deletion. */
final class JournalRecord implements WriteBatch.Visitor {

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    @Override
    public void put(Bucket bucket, byte[] key, byte[] value) {
        bytes.write(bucket.ordinal());
        write(key);
        write(value);
    }

    @Override
    public void append(Bucket bucket, byte[] key, byte[] value) {
        put(bucket, key, value);
    }

    @Override
    public void delete(Bucket bucket, byte[] key) {
        bytes.write(bucket.ordinal());
        write(key);
        bytes.writeBytes(ByteBuffer.allocate(4).putInt(-1).array());
    }

    private void write(byte[] field) {
        bytes.writeBytes(ByteBuffer.allocate(4).putInt(field.length).array());
        bytes.writeBytes(field);
    }

    static byte[] read(ByteBuffer record) {
        int length = record.getInt();
        if (length < 0) {
            return null;
        }
        byte[] field = new byte[length];
        record.get(field);
        return field;
    }

    byte[] bytes() {
        return bytes.toByteArray();
    }
}
