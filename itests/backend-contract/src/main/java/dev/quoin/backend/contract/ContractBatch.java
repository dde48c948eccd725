package dev.quoin.backend.contract;

import dev.quoin.api.backend.BackendException;
import dev.quoin.api.backend.Bucket;
import dev.quoin.api.backend.WriteBatch;
import java.util.ArrayList;
import java.util.List;

/** A write batch that a test builds one operation at a time. It does not copy its arrays, and is not thread-safe. */
public final class ContractBatch implements WriteBatch {

    private interface Operation {
        void replay(Visitor visitor) throws BackendException;
    }

    private final List<Operation> operations = new ArrayList<>();

    /** Adds an operation that sets a key to a value, and returns this batch. */
    public ContractBatch put(Bucket bucket, byte[] key, byte[] value) {
        operations.add(v -> v.put(bucket, key, value));
        return this;
    }

    /** Adds an operation that appends a key at the end of its bucket, and returns this batch. */
    public ContractBatch append(Bucket bucket, byte[] key, byte[] value) {
        operations.add(v -> v.append(bucket, key, value));
        return this;
    }

    /** Adds an operation that deletes a key, and returns this batch. */
    public ContractBatch delete(Bucket bucket, byte[] key) {
        operations.add(v -> v.delete(bucket, key));
        return this;
    }

    /**
     * Makes {@link #replay} throw a {@link BackendException} with the given message at this position, and returns this
     * batch.
     */
    public ContractBatch fail(String message) {
        operations.add(v -> {
            throw new BackendException(message);
        });
        return this;
    }

    @Override
    public int size() {
        return operations.size();
    }

    @Override
    public void replay(Visitor visitor) throws BackendException {
        for (Operation operation : operations) {
            operation.replay(visitor);
        }
    }
}
