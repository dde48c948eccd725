package dev.quoin.backend.buffer;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.WriteBatch;
import dev.quoin.backend.checksum.RecordChecksum;

/** A sealed buffer as the engine is to store it: each value with its checksum. */
public record ChecksummedBatch(WriteBuffer buffer) implements WriteBatch {

    @Override
    public int size() {
        return buffer.operations();
    }

    @Override
    public void replay(Visitor visitor) throws BackendException {
        buffer.replay(new Visitor() {
            @Override
            public void put(Bucket bucket, byte[] key, byte[] value) throws BackendException {
                visitor.put(bucket, key, RecordChecksum.add(bucket, key, value));
            }

            @Override
            public void append(Bucket bucket, byte[] key, byte[] value) throws BackendException {
                visitor.append(bucket, key, RecordChecksum.add(bucket, key, value));
            }

            @Override
            public void delete(Bucket bucket, byte[] key) throws BackendException {
                visitor.delete(bucket, key);
            }
        });
    }
}
